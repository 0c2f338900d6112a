package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the Ansible role inside a user's own playbooks, with real systemd and stand-ins for the bundles. Ansible's remote folder
 * is mounted {@code noexec}. To use the Ansible of a conda environment, give its folder as {@code -Drollcall.ansible}.
 */
@Tag(Tier.LONG)
class AnsibleRoleBootTest extends BootScene {
    /**
     * A unit records each start. {@code BAD} is a usage error in both versions, and {@code NEW} is one in version 1. The role
     * recognises another tool's unit by its name, so the second tool has the prefix of a real one.
     */
    private static final String BUNDLES =
            """
            mkdir /bundles /noexec; mount -t tmpfs -o noexec none /noexec; cd /bundles; touch /run/events
            for tool in one etcd-two; do for version in 1 2; do
              home=$tool-$version
              mkdir -p $home/bin $home/lib/systemd/system $home/share/man/man1 $home/share/bash-completion/completions
              touch $home/share/man/man1/$tool.1 $home/share/bash-completion/completions/$tool
              if [ $version = 1 ]; then wrong='BAD|NEW'; else wrong=BAD; fi
              cat >$home/bin/$tool <<END
            #!/bin/sh
            [ \\$1 = --check-unit ] || echo \\$2 >>/run/events
            name=\\${2#*@}
            if grep -Eq '$wrong' /etc/default/\\${name%.timer}; then echo usage error; exit 64; fi
            END
              chmod +x $home/bin/$tool
              cat >$home/lib/systemd/system/$tool@.service <<END
            [Unit]
            StartLimitIntervalSec=0
            [Service]
            Type=oneshot
            RemainAfterExit=yes
            EnvironmentFile=/etc/default/%i
            EnvironmentFile=-/etc/default/shared-%i
            ExecStart=/usr/local/bin/$tool run %N
            [Install]
            WantedBy=multi-user.target
            END
              printf '[Timer]\\nOnCalendar=2199-01-01\\n[Install]\\nWantedBy=timers.target\\n' >$home/lib/systemd/system/$tool@.timer
              tar -czf $home-linux-any.tar.gz $home
              sha256sum $home-linux-any.tar.gz >$home-linux-any.tar.gz.sha256
            done; done
            """;

    private static final String VERIFY =
            """
                - meta: flush_handlers
                - include_role: {name: rollcall, tasks_from: verify, handlers_from: verify}
            """;

    private Guest guest;
    private String ansible;

    @BeforeEach
    void bootTheHost() throws IOException {
        assumeTrue(Files.isDirectory(Servers.unpacked("ansible-core")), "no Ansible: run tests/servers ansible-core");
        guest = guest("i-0123456789abcdef0")
                .bind(Servers.unpacked("ansible-core").resolve("usr"), "/ansible")
                .bind(Servers.unpacked("python3-packaging").resolve("usr"), "/packaging")
                .bind(ToolRunner.root().resolve("examples/ansible"), "/role");
        String conda = System.getProperty("rollcall.ansible");
        if (conda == null) {
            ansible = "PYTHONPATH=/ansible/lib/python3/dist-packages:/packaging/lib/python3/dist-packages"
                    + " python3 /ansible/bin/ansible-playbook";
        } else {
            guest.bind(Path.of(conda), conda);
            ansible = conda + "/bin/ansible-playbook";
        }
        guest.boot().sh(BUNDLES);
    }

    /** Returns one entry of {@code roles}. The unit {@code TOOL@NAME} has the options file {@code NAME}. */
    private static String use(String unit, int version, String options, String... more) {
        return "    - {role: rollcall, rollcall_tool: %s, rollcall_unit: %s, rollcall_version: %d, rollcall_options_file: %s, rollcall_options: '%s', %s}\n"
                .formatted(
                        unit.split("@", -1)[0],
                        unit,
                        version,
                        unit.replaceAll(".*@|\\.timer", ""),
                        options,
                        String.join(", ", more));
    }

    /** Returns an entry of {@code tasks} that does the same as an entry of {@code roles}. */
    private static String included(String use) {
        return "    - include_role: {name: rollcall}\n      vars: {" + use.substring(use.indexOf("rollcall_tool"));
    }

    /** Installs a unit as an earlier play would have left it, which saves the time of that play. */
    private void installed(String unit, int version, String options) {
        guest.sh(
                """
                tool=%s home=%1$s-%d
                cp /bundles/$home-linux-any.tar.gz /opt/$home.tar.gz; tar -xzf /opt/$home.tar.gz -C /opt
                ln -sf /opt/$home/bin/$tool /usr/local/bin; cp /opt/$home/lib/systemd/system/* /etc/systemd/system
                printf %s >/etc/default/%s; chmod 600 /etc/default/%4$s
                systemctl daemon-reload; systemctl enable --now %s || true; : >/run/events
                """
                        .formatted(
                                unit.split("@", -1)[0], version, options, unit.replaceAll(".*@|\\.timer", ""), unit));
    }

    private Run play(String options, String... body) {
        return guest.run(
                "cat >/play.yml <<'END'\n- hosts: all\n  gather_facts: false\n" + String.join("", body) + "END\n"
                        + "LC_ALL=C.UTF-8 ANSIBLE_NOCOLOR=1 PYTHONPYCACHEPREFIX=/var/cache/pyc ANSIBLE_PIPELINING=1"
                        + " ANSIBLE_ROLES_PATH=/role/roles ANSIBLE_REMOTE_TMP=/noexec " + ansible
                        + " -c local -i first, /play.yml -e ansible_python_interpreter=/usr/bin/python3"
                        + " -e rollcall_bundles_url=file:///bundles -e rollcall_arch=any " + options);
    }

    /** Asserts the play's exit code, and the starts and other events since the previous call. */
    private void assertResult(Run play, int exit, String... events) {
        assertThat(play.exit()).as("%s", play).isEqualTo(exit);
        assertThat(guest.sh("cat /run/events; : >/run/events").lines())
                .as("%s", play)
                .containsExactlyElementsOf(List.of(events));
    }

    @Test
    void thePlaysOwnTasksAndHandlersRepairAFailedUnit() {
        installed("one@a", 1, "A=BAD");
        String repair =
                """
                    - copy: {content: A=1, dest: /etc/default/a}
                      notify: [restart, reload]
                """;
        String handlers =
                """
                  handlers:
                    - {name: restart, systemd: {name: one@a, state: restarted}}
                    - {name: reload, shell: echo reload >>/run/events}
                """;

        Run repaired = play("", "  roles:\n", use("one@a", 1, ""), "  tasks:\n", repair, handlers);
        assertResult(repaired, 0, "one@a", "one@a", "reload");
        assertThat(repaired.out()).contains("warning: the last start of one@a has failed");

        // The play also upgrades the failed unit.
        guest.run("echo A=BAD >/etc/default/a; systemctl restart one@a; : >/run/events");
        assertResult(
                play("", "  roles:\n", use("one@a", 2, ""), "  post_tasks:\n", repair, VERIFY, handlers),
                0,
                "one@a",
                "one@a",
                "reload");
    }

    @Test
    void theVerdictEndsASerialPlayAtTheFailedHost() {
        installed("one@a", 1, "A=BAD");

        Run run = play("-i second,", "  serial: 1\n  roles:\n", use("one@a", 1, ""), "  post_tasks:\n", VERIFY);

        assertResult(run, 2, "one@a");
        assertThat(run.out()).contains("one@a has failed; see").doesNotContain("[second]");
    }

    @Test
    void onlyTheChangedUnitOfTwoToolsRestarts() {
        installed("one@a", 1, "A=1");
        installed("etcd-two@b", 1, "B=1");

        assertResult(play("", "  roles:\n", use("one@a", 1, "A=2"), use("etcd-two@b", 1, "B=1")), 0, "one@a");
        // The last use is for other hosts.
        assertResult(
                play("", "  roles:\n", use("one@a", 1, "A=3"), use("etcd-two@b", 1, "B=2", "when: false")), 0, "one@a");
    }

    @Test
    void eachUnitOfAChangedCommandRestartsOnce() {
        List.of("one@a", "one@b", "one@c").forEach(unit -> installed(unit, 1, "A=1"));

        assertResult(
                play(
                        "",
                        "  tasks:\n",
                        included(use("one@a", 2, "A=1")),
                        "    - meta: flush_handlers\n",
                        included(use("one@b", 2, "A=1")),
                        included(use("one@c", 2, "A=1", "rollcall_restart: false")),
                        "- hosts: all\n  gather_facts: false\n  roles:\n",
                        use("one@b", 2, "A=1")),
                0,
                "one@a",
                "one@b");
    }

    @Test
    void aLaterIncludeNeitherRepeatsNorPreventsARestart() {
        installed("one@a", 1, "A=1");
        String second = included(use("etcd-two@b", 1, "B=1"));

        // The first play installs the second unit, and the second play leaves it unchanged.
        assertResult(play("", "  tasks:\n", included(use("one@a", 1, "A=2")), second), 0, "etcd-two@b", "one@a");
        assertResult(play("", "  roles:\n", use("one@a", 1, "A=3"), "  tasks:\n", second), 0, "one@a");
    }

    @Test
    void aUnitRestartsIfTheLastIncludeIsForAnotherHost() {
        installed("one@a", 1, "A=1");
        installed("etcd-two@b", 1, "B=1");
        installed("etcd-two@c", 1, "C=1");
        String onHost = "    - when: inventory_hostname == '%s'\n      block:\n";

        Run run = play(
                "-i second,",
                "  tasks:\n",
                onHost.formatted("first"),
                included(use("one@a", 1, "A=2")).indent(4),
                included(use("etcd-two@b", 1, "B=1")).indent(4),
                onHost.formatted("second"),
                included(use("etcd-two@c", 1, "C=1")).indent(4));

        assertResult(run, 0, "one@a");
    }

    @Test
    void aUnitRestartsIfALaterUseChangesItsOptions() {
        installed("one@a", 1, "A=1");

        assertResult(
                play("", "  roles:\n", use("one@a", 1, ""), use("etcd-two@shared-a", 1, "A=2")),
                0,
                "etcd-two@shared-a",
                "one@a");
    }

    @Test
    void theUsersOwnNotificationRestartsTheUnitOnce() {
        installed("one@a", 1, "A=1");

        // Both hosts are the same guest, so only the first one finds changed options.
        assertResult(
                play(
                        "-i second,",
                        "  serial: 1\n  roles:\n",
                        use("one@a", 1, "A=2"),
                        "  tasks:\n",
                        "    - {command: 'true', notify: 'rollcall : Restart the unit'}\n",
                        "  post_tasks:\n",
                        "    - {command: 'true', notify: Restart the unit}\n",
                        VERIFY),
                0,
                "one@a",
                "one@a",
                "one@a",
                "one@a");
    }

    @Test
    void aHandlerWithTheSameNameReplacesEveryRestart() {
        installed("one@a", 1, "A=1");
        String handlers = "  handlers: [{name: Restart the unit, shell: echo own >>/run/events}]\n";

        assertResult(play("", "  roles:\n", use("one@a", 1, "A=2"), handlers), 0, "own");

        installed("etcd-two@b", 1, "B=1");
        assertResult(play("", "  roles:\n", use("one@a", 1, "A=3"), use("etcd-two@b", 1, "B=1"), handlers), 0, "own");
    }

    @Test
    void aListenerRunsIfTheRoleIsIncludedLast() {
        installed("one@a", 1, "A=1");

        assertResult(
                play(
                        "",
                        "  post_tasks:\n",
                        included(use("one@a", 1, "A=2")),
                        "  handlers: [{name: own, listen: Restart the unit, shell: echo own >>/run/events}]\n"),
                0,
                "own",
                "one@a");
    }

    @Test
    void aListenerRunsEvenIfTheRoleRestartsNothing() {
        installed("one@a", 1, "A=1");
        installed("etcd-two@b", 1, "B=1");

        assertResult(
                play(
                        "",
                        "  roles:\n",
                        use("one@a", 1, "A=2", "rollcall_restart: false"),
                        use("etcd-two@b", 1, "B=1"),
                        "  handlers: [{name: own, listen: Restart the unit, shell: echo own >>/run/events}]\n"),
                0,
                "own");
    }

    @Test
    void aUnitsLatestSettingCanPreventItsRestart() {
        installed("one@a", 1, "A=1");
        installed("one@b", 1, "B=1");

        Run run = play(
                "",
                "  roles:\n",
                use("one@a", 1, "A=1"),
                "- hosts: all\n  gather_facts: false\n  roles:\n",
                use("one@a", 2, "A=1", "rollcall_restart: false"),
                use("one@b", 2, "B=1"),
                "  tasks: [set_fact: {rollcall_restart: false}]\n");

        assertResult(run, 0);
        assertThat(guest.sh("readlink /usr/local/bin/one")).contains("one-2");
    }

    @Test
    void aLaterTaskCanEnableOrDisableTheRestarts() {
        installed("one@a", 1, "A=1");
        installed("etcd-two@b", 1, "B=1");
        String setting = "  vars: {rollcall_restart: %s}\n  tasks: [set_fact: {rollcall_restart: %s}]\n  roles:\n";

        assertResult(play("", setting.formatted(false, true), use("one@a", 1, "A=2")), 0, "one@a");
        assertResult(play("", setting.formatted(true, false), use("one@a", 1, "A=3"), use("etcd-two@b", 1, "B=2")), 0);
    }

    @Test
    void aLaterUseCanEnableTheRestartOnlyOnItsOwnHosts() {
        installed("one@a", 1, "A=1");
        String off = "rollcall_restart: false";

        assertResult(play("", "  roles:\n", use("one@a", 1, "A=2", off), use("one@a", 1, "A=2")), 0, "one@a");
        assertResult(
                play(
                        "-i second,",
                        "  tasks:\n",
                        included(use("one@a", 1, "A=3", off)),
                        "      when: inventory_hostname == 'first'\n",
                        included(use("one@a", 1, "A=3")),
                        "      when: inventory_hostname == 'second'\n"),
                0);
    }

    @Test
    void anUpgradeWithoutRestartsLeavesTheUnitOfAnEarlierPlayRunning() {
        installed("one@a", 1, "A=1");
        installed("one@b", 1, "B=1");

        Run run = play(
                "",
                "  roles:\n",
                use("one@a", 1, "A=1"),
                "- hosts: all\n  gather_facts: false\n  vars: {rollcall_restart: false}\n  roles:\n",
                use("one@b", 2, "B=1"));

        assertResult(run, 0);
        assertThat(guest.sh("readlink /usr/local/bin/one")).contains("one-2");
    }

    @Test
    void aUnitRestartsOnceIfEachHostIncludesAnotherNewUnit() {
        installed("one@a", 1, "A=1");

        Run run = play(
                "-i second,",
                "  roles:\n",
                use("one@a", 1, "A=2", "when: inventory_hostname == 'first'"),
                "  tasks:\n",
                included(use("etcd-two@b", 1, "B=1")),
                "      when: inventory_hostname == 'first'\n",
                included(use("etcd-two@c", 1, "C=1")),
                "      when: inventory_hostname == 'second'\n");

        assertResult(run, 0, "etcd-two@b", "etcd-two@c", "one@a");
    }

    @Test
    void theFreeStrategyRestartsOneHostAtATime() {
        installed("one@first", 1, "A=1");
        installed("one@second", 1, "A=1");
        guest.sh(
                """
                cd /etc/systemd/system; mkdir one@.service.d
                printf '[Service]\\nExecStartPost=sh -c "sleep 20; echo ready >>/run/events"' >one@.service.d/slow.conf
                """);

        // The second host reaches its handlers while the first one restarts.
        Run run = play(
                "-i second,",
                """
                  strategy: free
                  roles:
                    - role: rollcall
                      rollcall_tool: one
                      rollcall_version: 1
                      rollcall_unit: one@{{ inventory_hostname }}
                      rollcall_options_file: "{{ inventory_hostname }}"
                      rollcall_options: A=2
                  tasks:
                    - shell: until test -s /run/events; do sleep 1; done
                      when: inventory_hostname == 'second'
                """);

        assertResult(run, 0, "one@first", "ready", "one@second", "ready");
    }

    @Test
    void aRollbackThatTheSecondJobCannotRunIsRefused() {
        installed("one@a.timer", 2, "A=1");
        installed("one@b.timer", 2, "B=NEW");

        Run run = play("", "  roles:\n", use("one@a.timer", 1, "A=1"), use("one@b.timer", 1, "B=NEW"));

        assertResult(run, 2);
        assertThat(run.out()).contains("one@b.timer would not start");
        assertResult(guest.run("systemctl start one@b"), 0, "one@b");
    }

    @Test
    void aRefusalAfterAFlushSaysThatTheNewVersionRemains() {
        installed("one@a.timer", 2, "A=1");
        installed("one@b.timer", 2, "B=NEW");

        Run run = play(
                "",
                "  tasks:\n",
                included(use("one@a.timer", 1, "A=1")),
                "    - meta: flush_handlers\n",
                included(use("one@b.timer", 1, "B=NEW")));

        assertResult(run, 2);
        assertThat(run.out()).contains("one@b.timer would not start", "unless the play changed them before");
        assertThat(guest.sh("readlink /usr/local/bin/one")).contains("one-1");
    }

    @Test
    void anImageBuildMayHaveIncompleteSettings() {
        Run run = play("", "  roles:\n", use("one@a", 1, "A=BAD"), use("one@b", 1, "B=BAD"), "  post_tasks:\n", VERIFY);

        assertResult(run, 0, "one@a", "one@b");
    }

    @Test
    void anImageWithAStoppedUnitAndIncompleteSettingsCanBeUpgraded() {
        installed("one@a", 1, "A=BAD");
        installed("one@b.timer", 1, "B=BAD");
        guest.sh("systemctl reset-failed; systemctl stop one@b.timer");

        assertResult(play("", "  roles:\n", use("one@a", 2, ""), use("one@b.timer", 2, "")), 0, "one@a");
        assertThat(guest.sh("readlink /usr/local/bin/one")).contains("one-2");
    }

    @Test
    void anotherUnitsUpgradeDoesNotStartAUnitThatThePlaybookHasStopped() {
        installed("one@a", 1, "A=1");
        installed("one@b", 1, "B=1");
        installed("one@c", 1, "C=1");

        Run run = play(
                "",
                "  roles:\n",
                use("one@a", 1, "A=1"),
                use("one@b", 1, "B=1"),
                "  tasks: [command: systemctl stop one@a]\n- hosts: all\n  gather_facts: false\n  roles:\n",
                use("one@c", 2, "C=1"));

        assertResult(run, 0, "one@b", "one@c");
    }

    @Test
    void checkModeShowsAChangeAndMakesNone() {
        installed("one@a", 1, "A=1");
        String state = "ls -lR /opt /usr/local/bin /etc/systemd/system; cat /etc/default/a";
        String before = guest.sh(state);

        Run options =
                play("--check --diff -i second,", "  roles:\n", use("one@a", 1, "A=2"), "  post_tasks:\n", VERIFY);
        assertResult(options, 0);
        assertThat(options.out()).contains("+A=2", "[first] => (item=one@a)", "[second] => (item=one@a)");

        Run versions = play("--check", "  roles:\n", use("one@a", 2, "A=1"), use("etcd-two@b", 1, "B=1"));
        assertResult(versions, 0);
        assertThat(versions.out()).contains("changed: [first] => (item=one@a)");
        assertThat(guest.sh(state)).isEqualTo(before);
    }
}

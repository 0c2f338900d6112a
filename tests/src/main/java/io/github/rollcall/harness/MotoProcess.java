package io.github.rollcall.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * A process that has loaded all of moto that is served here, and forks into servers: each would take more than a second of a
 * processor to load it. The servers end with it. Not thread-safe.
 */
final class MotoProcess {
    private static final String PROGRAM = """
            import ctypes, gc, logging, os, signal, sys
            from moto import backends, server, settings
            from moto.core import utils
            from moto.ec2.utils import filter_dict_attribute_mapping
            from moto.moto_api._internal import mock_random
            from moto.moto_server.werkzeug_app import create_backend_app

            # moto lacks this filter, with which etcd-aws-cluster finds an instance that has just been launched.
            filter_dict_attribute_mapping["network-interface.addresses.private-ip-address"] = "private_ip"
            # A third of each request would be to log it, and to list the modules that there are.
            logging.getLogger("werkzeug").setLevel(logging.ERROR)
            modules = list(backends.list_of_moto_modules())
            backends.list_of_moto_modules = lambda: modules
            for service in "ec2", "elb", "elbv2", "autoscaling", "route53", "iam":
                create_backend_app(service)
                if hasattr(utils, "get_service_model"):
                    utils.get_service_model(service)
            # Otherwise every server's garbage collector would visit, and thereby copy, all that is loaded.
            gc.freeze()
            # A killed server would otherwise remain as a zombie, and the test would wait for its exit in vain.
            signal.signal(signal.SIGCHLD, signal.SIG_IGN)
            for line in sys.stdin:
                port, calls = line.split()
                child = os.fork()
                if child == 0:
                    PR_SET_PDEATHSIG = 1
                    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, 9)
                    os.dup2(2, 1)
                    mock_random.seed()
                    settings.INITIAL_NO_AUTH_ACTION_COUNT = float(calls)
                    server.main(["-H", "127.0.0.1", "-p", port])
                print(child, flush=True)
            """;

    private final Process process;
    private final BufferedReader output;
    private final Path log;

    private MotoProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
        output = process.inputReader();
    }

    static MotoProcess start() {
        try {
            Path log = Servers.newLog();
            Process process = new ProcessBuilder(Servers.pythonOfMoto(), "-c", PROGRAM)
                    .redirectError(log.toFile())
                    .start();
            Servers.endWithThisProcess(process);
            return new MotoProcess(process, log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A server. @param callsWithoutIam how many calls it answers before it checks IAM policies */
    ProcessHandle server(int port, String callsWithoutIam) {
        try {
            process.getOutputStream().write((port + " " + callsWithoutIam + "\n").getBytes());
            process.getOutputStream().flush();
            String pid = output.readLine();
            ProcessHandle server = pid == null
                    ? process.toHandle()
                    : ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
            Servers.awaitAnswer(server, port, "moto", log);
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.github.rollcall.tool.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LaunchMechanismTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"0,true", "1,true", "2,false"})
    void forksUnlessTheKernelAccountsStrictly(int overcommit, boolean expected) throws IOException {
        Path file = Files.writeString(folder.resolve("overcommit_memory"), overcommit + "\n");

        assertThat(LaunchMechanism.canFork(file.toString())).isEqualTo(expected);
    }

    @Test
    void forksIfTheKernelsSettingIsHidden() {
        assertThat(LaunchMechanism.canFork(folder.resolve("hidden").toString())).isTrue();
    }
}

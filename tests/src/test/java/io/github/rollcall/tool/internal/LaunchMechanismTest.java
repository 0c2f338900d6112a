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
    @CsvSource({
        "17,0,true",
        "19,0,true",
        "20,0,false",
        "24,0,false",
        "25,0,true",
        "26,1,true",
        "17,2,false",
        "25,2,false"
    })
    void forksUnlessTheJdkOrTheKernelWouldHarmTheChild(int jdk, int overcommit, boolean expected) throws IOException {
        Path file = Files.writeString(folder.resolve("overcommit_memory"), overcommit + "\n");

        assertThat(LaunchMechanism.canFork(jdk, file.toString())).isEqualTo(expected);
    }

    @Test
    void forksIfTheKernelsSettingIsHidden() {
        assertThat(LaunchMechanism.canFork(25, folder.resolve("hidden").toString()))
                .isTrue();
    }
}

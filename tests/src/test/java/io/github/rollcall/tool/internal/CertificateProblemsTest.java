package io.github.rollcall.tool.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the explanations for a trust store that the JDK cannot use. */
class CertificateProblemsTest {
    private static final String UNTRUSTED = "unable to find valid certification path to requested target";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "problem accessing trust store, PKCS12 or JKS",
        "the trustAnchors parameter must be non-empty, trustStorePassword",
        UNTRUSTED + ", missing or unreadable"
    })
    void namesTheTrustStoreAndItsFault(String message, String fault) {
        String file = folder.resolve("company.p12").toString();
        String text = CertificateProblems.explainTrustStore(message, file).orElseThrow();
        assertThat(text).contains(file, fault);
    }

    @Test
    void doesNotBlameTheTrustStoreForOtherFailures() throws IOException {
        String readable = Files.createFile(folder.resolve("company.p12")).toString();
        assertThat(CertificateProblems.explainTrustStore(UNTRUSTED, readable)).isEmpty();
        assertThat(CertificateProblems.explainTrustStore(UNTRUSTED, "")).isEmpty();
        assertThat(CertificateProblems.explainTrustStore(UNTRUSTED, "NONE")).isEmpty();
        assertThat(CertificateProblems.explainTrustStore("Connection refused", readable + ".old"))
                .isEmpty();
    }
}

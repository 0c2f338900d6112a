package io.github.rollcall.lbmanager.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstanceListFolderTest {
    private static String folded(String xml) {
        byte[] bytes = xml.getBytes(StandardCharsets.UTF_8);
        return new String(bytes, 0, InstanceListFolder.fold(bytes), StandardCharsets.UTF_8);
    }

    @Test
    void aListBecomesOneElement() {
        String xml = "<Instances><member><InstanceId>i-1</InstanceId></member><member><InstanceId>i-2</InstanceId>\n"
                + "  </member>\n  <member>\n    <InstanceId>i-3</InstanceId></member></Instances>";

        assertThat(folded(xml))
                .isEqualTo("<Instances><member><InstanceId>i-1 i-2 i-3</InstanceId></member></Instances>");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<InstanceId>i-1</InstanceId></member></Instances></member><member><Instances><member><InstanceId>i-2",
                "<InstanceId>i-1</InstanceId><State>x</State></member><member><InstanceId>i-2",
                "<InstanceId>i-1</InstanceId></member><mem",
                "<html>größe</html>"
            })
    void anythingElseIsUnchanged(String xml) {
        assertThat(folded(xml)).isEqualTo(xml);
    }
}

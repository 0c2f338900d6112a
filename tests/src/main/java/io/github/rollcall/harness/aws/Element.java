package io.github.rollcall.harness.aws;

import java.io.ByteArrayInputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.protocol.MarshallingType;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.utils.builder.Buildable;

/** A request as a tree, read from a form or from XML. The SDK's field metadata turns it into a request object. */
final class Element {
    private final Map<String, Element> children = new LinkedHashMap<>();
    private String text = "";

    /** Adds parameters such as {@code Targets.member.1.Id=i-1}. */
    Element addForm(String form) {
        for (String pair : form.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            Element element = this;
            for (String name : parts[0].replace(".member.", ".").split("\\.", -1)) {
                element = element.children.computeIfAbsent(name, key -> new Element());
            }
            element.text = parts.length == 2 ? URLDecoder.decode(parts[1], StandardCharsets.UTF_8) : "";
        }
        return this;
    }

    /** Returns the root of a document, or an empty element if there is no document. */
    static Element ofXml(byte[] xml) throws XMLStreamException {
        Element document = new Element();
        if (xml.length == 0) {
            return document;
        }
        Deque<Element> open = new ArrayDeque<>(List.of(document));
        XMLStreamReader reader =
                XMLInputFactory.newDefaultFactory().createXMLStreamReader(new ByteArrayInputStream(xml));
        while (reader.hasNext()) {
            reader.next();
            Element parent = open.element();
            if (reader.isStartElement()) {
                String name = reader.getLocalName();
                open.push(new Element());
                parent.children.put(
                        parent.children.containsKey(name) ? name + parent.children.size() : name, open.element());
            } else if (reader.isEndElement()) {
                open.pop();
            } else if (reader.isCharacters()) {
                parent.text += reader.getText();
            }
        }
        return document.children.values().iterator().next();
    }

    String text(String child) {
        return children.containsKey(child) ? children.get(child).text : "";
    }

    Object build(SdkPojo builder) {
        for (SdkField<?> field : builder.sdkFields()) {
            Element child = children.get(field.locationName());
            if (child != null) {
                field.set(builder, child.value(field));
            }
        }
        return ((Buildable) builder).build();
    }

    private Object value(SdkField<?> field) {
        MarshallingType<?> type = field.marshallingType();
        if (type.equals(MarshallingType.SDK_POJO)) {
            return build(field.constructor().get());
        } else if (type.equals(MarshallingType.LIST)) {
            SdkField<?> member = field.getTrait(ListTrait.class).memberFieldInfo();
            return children.values().stream().map(item -> item.value(member)).toList();
        } else if (type.equals(MarshallingType.INTEGER)) {
            return Integer.valueOf(text);
        } else if (type.equals(MarshallingType.LONG)) {
            return Long.valueOf(text);
        }
        return type.equals(MarshallingType.BOOLEAN) ? Boolean.valueOf(text) : text;
    }
}

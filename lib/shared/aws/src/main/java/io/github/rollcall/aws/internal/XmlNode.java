package io.github.rollcall.aws.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.NullMarked;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** An element of an XML response. A path is a list of element names that are separated by slashes. Not thread-safe. */
@NullMarked
public final class XmlNode {
    private final Node node;

    private XmlNode(Node node) {
        this.node = node;
    }

    /** Returns the root element, or nothing if the document is incomplete, is not XML, or has a DOCTYPE. */
    public static Optional<XmlNode> parse(byte[] xml) {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            DocumentBuilder parser = factory.newDocumentBuilder();
            // The default error handler would print to stderr.
            parser.setErrorHandler(new DefaultHandler());
            return Optional.of(
                    new XmlNode(parser.parse(new ByteArrayInputStream(xml)).getDocumentElement()));
        } catch (ParserConfigurationException | SAXException | IOException _) {
            return Optional.empty();
        }
    }

    /** Returns the name of this element. */
    public String name() {
        return node.getNodeName();
    }

    /** Returns the first element at a path. */
    public Optional<XmlNode> first(String path) {
        return all(path).findFirst();
    }

    /** Returns the first text at a path that is not blank, without the white space around it. */
    public Optional<String> text(String path) {
        return texts(path).findFirst();
    }

    /** Returns the texts at a path that are not blank, without the white space around them. */
    Stream<String> texts(String path) {
        return all(path).map(element -> element.content().strip()).filter(text -> !text.isEmpty());
    }

    /** Returns the text of this element unchanged. */
    String content() {
        return node.getTextContent();
    }

    /** Returns the elements at a path, in the order of the document. */
    Stream<XmlNode> all(String path) {
        Stream<Node> nodes = Stream.of(node);
        for (String name : path.split("/", -1)) {
            nodes = nodes.flatMap(
                            parent -> Stream.iterate(parent.getFirstChild(), Objects::nonNull, Node::getNextSibling))
                    .filter(child -> child.getNodeName().equals(name));
        }
        return nodes.map(XmlNode::new);
    }
}

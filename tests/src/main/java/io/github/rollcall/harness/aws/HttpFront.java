package io.github.rollcall.harness.aws;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.core.util.SdkAutoConstructList;
import software.amazon.awssdk.core.util.SdkAutoConstructMap;

/** Serves the stand-in on loopback, in the query protocol and in Route 53's REST protocol. */
final class HttpFront implements AutoCloseable {
    static {
        // Without this, the JDK's server delays the last bytes of a response.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    /** A path of Route 53. Its group is the ID of the resource. */
    private record Route(Pattern request, String operation) {
        Route(String method, String path, String operation) {
            this(Pattern.compile(method + " /2013-04-01/" + path + "/?"), operation);
        }
    }

    private static final List<Route> ROUTES = List.of(
            new Route("GET", "hostedzone/([^/]+)/rrset", "ListResourceRecordSets"),
            new Route("POST", "hostedzone/([^/]+)/rrset", "ChangeResourceRecordSets"),
            new Route("GET", "change/([^/]+)", "GetChange"),
            new Route("POST", "hostedzone()", "CreateHostedZone"),
            new Route("DELETE", "hostedzone/([^/]+)", "DeleteHostedZone"),
            new Route("POST", "tags/hostedzone/([^/]+)", "ChangeTagsForResource"));

    private static final String METADATA = "<ResponseMetadata><RequestId>0</RequestId></ResponseMetadata>";

    private final StrictAws aws;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    HttpFront(StrictAws aws) {
        this.aws = aws;
        try {
            server = HttpServer.create(Ports.loopback(), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            int status = 200;
            String xml;
            try {
                xml = respond(exchange);
            } catch (AwsServiceException e) {
                status = e.statusCode();
                xml = error(e.awsErrorDetails().errorCode(), e.awsErrorDetails().errorMessage());
            } catch (ReflectiveOperationException | XMLStreamException | RuntimeException e) {
                status = 400;
                xml = error("StandInFailure", e.toString());
            }
            byte[] body = xml.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/xml");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private String respond(HttpExchange exchange) throws IOException, ReflectiveOperationException, XMLStreamException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String caller = Objects.toString(exchange.getRequestHeaders().getFirst("Authorization"), "")
                .replaceFirst(".*Credential=([^/]+)/.*", "$1");
        URI uri = exchange.getRequestURI();
        for (Route route : ROUTES) {
            Matcher path = route.request.matcher(exchange.getRequestMethod() + " " + uri.getPath());
            if (path.matches()) {
                Element request = Element.ofXml(body)
                        .addForm("Id=" + path.group(1) + "&ResourceId=" + path.group(1))
                        .addForm(Objects.toString(uri.getRawQuery(), ""));
                String content = call(aws.route53, caller, route.operation, request);
                return element(route.operation + "Response", content);
            }
        }
        Element form = new Element().addForm(new String(body, StandardCharsets.UTF_8));
        String operation = form.text("Action");
        if (form.text("Version").equals("2016-11-15")) {
            Map<String, String> parameters = Stream.of(new String(body, StandardCharsets.UTF_8).split("&"))
                    .map(pair -> pair.split("=", 2))
                    .collect(Collectors.toMap(
                            pair -> pair[0], pair -> URLDecoder.decode(pair[1], StandardCharsets.UTF_8)));
            return ec2Response(operation, aws.handle(aws.ec2(), caller, new Ec2Wire(parameters).request(operation)));
        }
        Api api = switch (form.text("Version")) {
            case "2012-06-01" -> aws.classic;
            case "2015-12-01" -> aws.targetGroups;
            case "2011-01-01" -> aws.scaling;
            case "2011-06-15" -> aws.sts();
            default -> throw Api.error("InvalidAction", "The stand-in does not implement " + operation);
        };
        String result = element(operation + "Result", call(api, caller, operation, form));
        return element(operation + "Response", result + METADATA);
    }

    private String call(Api api, String caller, String operation, Element request) throws ReflectiveOperationException {
        Object builder = api.method(operation)
                .getParameterTypes()[0]
                .getMethod("builder")
                .invoke(null);
        StringBuilder xml = new StringBuilder();
        writeFields(xml, aws.handle(api, caller, (SdkRequest) request.build((SdkPojo) builder)));
        return xml.toString();
    }

    /** Returns a response as EC2 sends it. */
    static String ec2Response(String operation, SdkPojo response) {
        StringBuilder xml = new StringBuilder();
        writeFields(xml, response);
        return element(operation + "Response", xml.toString());
    }

    private static void writeFields(StringBuilder xml, SdkPojo pojo) {
        for (SdkField<?> field : pojo.sdkFields()) {
            write(xml, field.unmarshallLocationName(), field, field.getValueOrDefault(pojo));
        }
    }

    private static void write(StringBuilder xml, String name, SdkField<?> field, Object value) {
        if (value == null || value instanceof SdkAutoConstructList || value instanceof SdkAutoConstructMap) {
            return;
        }
        xml.append('<').append(name).append('>');
        if (value instanceof SdkPojo pojo) {
            writeFields(xml, pojo);
        } else if (value instanceof List<?> items) {
            ListTrait list = field.getTrait(ListTrait.class);
            String member = Objects.toString(list.memberLocationName(), "member");
            items.forEach(item -> write(xml, member, list.memberFieldInfo(), item));
        } else {
            xml.append(escape(value.toString()));
        }
        xml.append("</").append(name).append('>');
    }

    private static String error(String code, String message) {
        String error = element("Type", "Sender") + element("Code", code) + element("Message", escape(message));
        return element("ErrorResponse", element("Error", error) + element("RequestId", "0"));
    }

    private static String element(String name, String content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}

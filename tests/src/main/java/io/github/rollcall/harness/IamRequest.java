package io.github.rollcall.harness;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request to AWS as IAM sees it.
 *
 * @param resource the ARN, or {@code *} if the action supports no other resource
 * @param context the values of the condition keys
 * @param parameters the parameters of the query string, and of the body if that is a form
 */
public record IamRequest(
        String action,
        String resource,
        Map<String, List<String>> context,
        Map<String, String> parameters,
        String body) {
    private static final Pattern SCOPE = Pattern.compile("Credential=[^/]+/\\d+/([^/]+)/([^/]+)/");

    /** Returns true if the action is not one that only reads. */
    public boolean isWrite() {
        return !action.matches("\\w+:(Describe|List|Get).*");
    }

    @Override
    public String toString() {
        return action + " " + resource;
    }

    static IamRequest of(String method, URI url, String authorization, String body) {
        Matcher scope = SCOPE.matcher(authorization);
        boolean isSigned = scope.find();
        String service = isSigned ? scope.group(2) : "sts";
        Map<String, String> query = form(Objects.toString(url.getRawQuery(), ""));
        if (service.equals("s3")) {
            return ofS3(method, url.getPath().substring(1), query, body);
        }
        if (service.equals("route53")) {
            return ofRoute53(method, url.getPath(), query, body);
        }
        Map<String, String> form = form(body);
        String operation = form.getOrDefault("Action", "");
        String prefix = "arn:aws:" + service + ":" + (isSigned ? scope.group(1) : "") + ":" + IamPolicy.ACCOUNT + ":";
        String resource = "*";
        if (!operation.startsWith("Describe")) {
            if (form.containsKey("LoadBalancerName")) {
                resource = prefix + "loadbalancer/" + form.get("LoadBalancerName");
            } else if (form.containsKey("AutoScalingGroupName")) {
                resource = prefix + "autoScalingGroup:0f0f:autoScalingGroupName/" + form.get("AutoScalingGroupName");
            } else {
                resource = form.getOrDefault("TargetGroupArn", "*");
            }
        }
        return new IamRequest(service + ":" + operation, resource, Map.of(), form, body);
    }

    private static IamRequest ofRoute53(String method, String path, Map<String, String> query, String body) {
        String[] parts = path.split("/", -1);
        String operation;
        if (parts[2].equals("change")) {
            operation = "GetChange";
        } else if (path.contains("/rrset")) {
            operation = method.equals("GET") ? "ListResourceRecordSets" : "ChangeResourceRecordSets";
        } else {
            operation = parts.length > 3 ? "GetHostedZone" : "ListHostedZones";
        }
        return new IamRequest(
                "route53:" + operation,
                parts.length > 3 ? "arn:aws:route53:::" + parts[2] + "/" + parts[3] : "*",
                Map.of(
                        "route53:ChangeResourceRecordSetsRecordTypes", elements("Type", body),
                        "route53:ChangeResourceRecordSetsActions", elements("Action", body),
                        "route53:ChangeResourceRecordSetsNormalizedRecordNames", elements("Name", body)),
                query,
                body);
    }

    private static List<String> elements(String name, String xml) {
        return Pattern.compile("<" + name + ">([^<]+)</" + name + ">")
                .matcher(xml)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** The path starts with the bucket, because the endpoint is an IP address. */
    private static IamRequest ofS3(String method, String path, Map<String, String> query, String body) {
        String[] parts = path.split("/", 2);
        if (parts.length == 1 || parts[1].isEmpty()) {
            String operation = query.containsKey("uploads")
                    ? "ListBucketMultipartUploads"
                    : query.containsKey("location") ? "GetBucketLocation" : "ListBucket";
            if (query.containsKey("encryption")) {
                operation = "GetEncryptionConfiguration";
            }
            if (!method.matches("GET|HEAD")) {
                operation = method + "Bucket";
            }
            Map<String, List<String>> context =
                    query.containsKey("prefix") ? Map.of("s3:prefix", List.of(query.get("prefix"))) : Map.of();
            return new IamRequest("s3:" + operation, "arn:aws:s3:::" + parts[0], context, query, body);
        }
        boolean isMultipart = query.containsKey("uploadId");
        String operation = switch (method) {
            case "PUT", "POST" -> "PutObject";
            case "DELETE" -> isMultipart ? "AbortMultipartUpload" : "DeleteObject";
            default -> isMultipart ? "ListMultipartUploadParts" : "GetObject";
        };
        return new IamRequest("s3:" + operation, "arn:aws:s3:::" + path, Map.of(), query, body);
    }

    private static Map<String, String> form(String text) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : text.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length == 2 ? URLDecoder.decode(parts[1], StandardCharsets.UTF_8) : "");
        }
        return parameters;
    }
}

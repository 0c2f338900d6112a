package io.github.rollcall.compatibility;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A copy of the objects below a prefix in S3, as a folder with one file per object and an index of the keys and the metadata. */
record StoreSample(Path folder) {
    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    record Entry(String key, String file, Map<String, String> metadata) {}

    void record(S3Client s3, String bucket, String prefix) throws IOException {
        Files.createDirectories(folder);
        List<Entry> index = new ArrayList<>();
        for (S3Object listed : s3.listObjectsV2(
                        request -> request.bucket(bucket).prefix(prefix))
                .contents()) {
            var object = s3.getObjectAsBytes(request -> request.bucket(bucket).key(listed.key()));
            String file = "object-" + index.size();
            Files.write(folder.resolve(file), object.asByteArray());
            index.add(new Entry(
                    listed.key(), file, new TreeMap<>(object.response().metadata())));
        }
        Files.writeString(folder.resolve("index.json"), GSON.toJson(index) + "\n");
    }

    List<Entry> entries() throws IOException {
        return List.of(GSON.fromJson(Files.readString(folder.resolve("index.json")), Entry[].class));
    }

    void upload(S3Client s3, String bucket) throws IOException {
        for (Entry entry : entries()) {
            s3.putObject(
                    request -> request.bucket(bucket).key(entry.key()).metadata(entry.metadata()),
                    folder.resolve(entry.file()));
        }
    }
}

package io.github.rollcall.elbpresence;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Servers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A real server behind a launcher that does not pass SIGTERM on. It runs in a folder with the {@link #FILES}, and listens on the port in
 * the variable {@code PORT}. A request for {@code /slow} creates the file {@code requested}, and is still open when the server gets its
 * signal. An orderly stop creates the file {@code cleaned}.
 */
public enum LaunchedServer {
    NPM_START("npm start"),
    SCRIPT_WITHOUT_EXEC("/bin/sh gunicorn.sh"),
    PIPELINE("/bin/sh pipeline.sh");

    /** The files by their names. A second SIGTERM kills this Node.js server. */
    public static final Map<String, String> FILES = Map.of(
            "package.json",
            """
            {"scripts": {"start": "node server.js"}}
            """,
            ".npmrc",
            "update-notifier=false\noffline=true\ncache=.npm\n",
            "server.js",
            """
            const fs = require('fs');
            const open = [];
            const server = require('http').createServer((request, response) => {
              if (request.url !== '/slow') return response.end('up');
              open.push(response);
              fs.writeFileSync('requested', '');
            }).listen(process.env.PORT, '127.0.0.1');
            process.once('SIGTERM', () => {
              server.close(() => {
                fs.writeFileSync('cleaned', '');
                console.log('last line');
              });
              setTimeout(() => open.forEach(response => response.setHeader('Connection', 'close').end('done')), 1000);
            });
            """,
            "pipeline.sh",
            "node server.js 2>&1 | cat > log\n",
            "gunicorn.sh",
            """
            /usr/bin/python3 -m gunicorn --workers 2 --timeout 0 --bind "127.0.0.1:$PORT" --config app.py app:app
            echo gunicorn has exited
            """,
            "app.py",
            """
            import sys, time

            def pre_request(worker, request):
                sys.worker = worker

            def on_exit(server):
                open("cleaned", "w").close()

            def app(environ, start_response):
                start_response("200 OK", [])
                if environ["PATH_INFO"] != "/slow":
                    return [b"up"]
                open("requested", "w").close()
                while sys.worker.alive:
                    time.sleep(0.05)
                time.sleep(1)
                return [b"done"]
            """);

    private final String command;

    LaunchedServer(String command) {
        this.command = command;
    }

    /** Returns the command, whose words are separated by spaces. */
    public String command() {
        return command;
    }

    /** Returns the folder whose {@code bin} has Node.js and npm. Skips the calling test if it is missing. */
    public static Path node() {
        return fetched(Servers.cache().resolve("conda/nodejs-26"));
    }

    /** Returns the folder with the Python modules of a Debian package. Skips the calling test if it is missing. */
    public static Path modules(String debianPackage) {
        return fetched(Servers.unpacked(debianPackage).resolve("usr/lib/python3/dist-packages"));
    }

    private static Path fetched(Path folder) {
        assumeTrue(Files.isDirectory(folder), "tests/servers has not fetched " + folder);
        return folder;
    }
}

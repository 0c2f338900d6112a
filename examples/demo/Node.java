import io.github.rollcall.harness.MetadataServer;
import java.util.Map;

/** An instance of the demo's fleet, with the variables of its commands. */
record Node(String name, String id, String address, MetadataServer metadata, Map<String, String> environment) {}

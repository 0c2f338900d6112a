package io.github.rollcall.etcdcluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads fields of a protocol buffer by number. It copies no values, because a log can have 100,000 large entries. */
@NullMarked
record ProtoMessage(ByteString bytes) {
    /** Returns a varint field, or 0 if it is absent. */
    long number(int field) throws IOException {
        CodedInputStream in = bytes.newCodedInput();
        return seek(in, field, WireFormat.WIRETYPE_VARINT) ? in.readUInt64() : 0;
    }

    /** Returns a nested message, which is empty if the field is absent. */
    ProtoMessage message(int field) throws IOException {
        CodedInputStream in = bytes.newCodedInput();
        in.enableAliasing(true);
        return new ProtoMessage(
                seek(in, field, WireFormat.WIRETYPE_LENGTH_DELIMITED) ? in.readBytes() : ByteString.EMPTY);
    }

    String text(int field) throws IOException {
        return message(field).bytes.toStringUtf8();
    }

    List<String> texts(int field) throws IOException {
        CodedInputStream in = bytes.newCodedInput();
        List<String> values = new ArrayList<>();
        while (seek(in, field, WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
            values.add(in.readString());
        }
        return values;
    }

    private static boolean seek(CodedInputStream in, int field, int wireType) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == field && WireFormat.getTagWireType(tag) == wireType) {
                return true;
            }
            in.skipField(tag);
        }
        return false;
    }
}

package io.github.rollcall.etcdcluster.files;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads fields of a protocol buffer. It copies no values, because a log can have 100,000 large entries. */
@NullMarked
record ProtoMessage(ByteString bytes) {
    /** Returns a varint field, or 0 if it is absent. */
    long number(ProtoField field) throws IOException {
        CodedInputStream in = bytes.newCodedInput();
        return seek(in, field, WireFormat.WIRETYPE_VARINT) ? in.readUInt64() : 0;
    }

    /** Returns a nested message, which is empty if the field is absent. */
    ProtoMessage message(ProtoField field) throws IOException {
        CodedInputStream in = bytes.newCodedInput();
        in.enableAliasing(true);
        return new ProtoMessage(
                seek(in, field, WireFormat.WIRETYPE_LENGTH_DELIMITED) ? in.readBytes() : ByteString.EMPTY);
    }

    String text(ProtoField field) throws IOException {
        return message(field).bytes.toStringUtf8();
    }

    List<String> texts(ProtoField field) throws IOException {
        CodedInputStream in = bytes.newCodedInput();
        List<String> values = new ArrayList<>();
        while (seek(in, field, WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
            values.add(in.readString());
        }
        return values;
    }

    /** Moves a stream to the start of a field's bytes, and limits the stream to these bytes. The field must exist. */
    static void enter(CodedInputStream in, ProtoField field) throws IOException {
        if (!seek(in, field, WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
            throw new IOException("the field " + field + " is missing");
        }
        in.pushLimit(in.readRawVarint32());
    }

    private static boolean seek(CodedInputStream in, ProtoField field, int wireType) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == field.number() && WireFormat.getTagWireType(tag) == wireType) {
                return true;
            }
            in.skipField(tag);
        }
        return false;
    }
}

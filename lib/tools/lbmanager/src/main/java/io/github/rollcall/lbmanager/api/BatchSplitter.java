package io.github.rollcall.lbmanager.api;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Calls for many items, of which AWS takes all or none. A batch that is refused for the sake of one item is split, so
 * that the others get through: into those that AWS names and the others, or else into halves.
 */
public final class BatchSplitter {
    /** The API reference of target groups names no maximum; 200 is what others send. */
    private static final int MOST = 200;

    private BatchSplitter() {}

    /**
     * Calls for all. @return those that were refused, and why
     * @throws RollcallException when it is not about single members; the calls before it were made
     */
    public static Map<Member, RollcallException> send(Set<Member> members, Consumer<List<Member>> call) {
        Map<Member, RollcallException> refused = new LinkedHashMap<>();
        List<Member> all = List.copyOf(members);
        for (int from = 0; from < all.size(); from += MOST) {
            send(all.subList(from, Math.min(all.size(), from + MOST)), call, refused);
        }
        return refused;
    }

    /** @return whether every item got through */
    private static boolean send(
            List<Member> batch, Consumer<List<Member>> call, Map<Member, RollcallException> refused) {
        try {
            call.accept(batch);
            return true;
        } catch (RollcallException f) {
            List<Member> named = batch.stream().filter(item -> names(f, item)).toList();
            if (named.isEmpty() && !AwsErrors.isAboutMembers(f) && !Capacity.isNoRoom(f)) {
                throw f;
            }
            if (batch.size() == 1) {
                refused.put(batch.get(0), f);
                return false;
            }
            boolean isByName = !named.isEmpty() && named.size() < batch.size();
            List<Member> last = isByName ? named : batch.subList(batch.size() / 2, batch.size());
            List<Member> first = new ArrayList<>(batch);
            first.removeAll(last);
            boolean isFirstIn = send(first, call, refused);
            if (!isFirstIn && Capacity.isNoRoom(f)) {
                // What did not find room a moment ago will not now.
                last.forEach(item -> refused.put(item, f));
                return false;
            }
            return send(last, call, refused) && isFirstIn;
        }
    }

    private static boolean names(RollcallException f, Member member) {
        return !AwsErrors.code(f).isEmpty()
                && Pattern.compile("(?<![\\w.:-])" + Pattern.quote(member.id()) + "(?![\\w-]|[.:]\\w)")
                        .matcher(f.getMessage())
                        .find();
    }
}

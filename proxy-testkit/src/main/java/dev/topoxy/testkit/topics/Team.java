package dev.topoxy.testkit.topics;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/** What the owners of a group know about it, and can do to it. A {@link PlanFollower} needs nothing else. */
public interface Team {

    String id();

    /** Returns whether a condition is true. {@code statement} is Topoxy's text, which may name topics. */
    boolean holds(String condition, String statement) throws ExecutionException, InterruptedException;

    /** Changes the code or the settings. That takes effect with the next {@link #restart}. */
    void edit(List<String> code);

    /** Writes the description of the topology to a file, and returns its path. */
    Path writeDescription() throws IOException;

    /** Stops all instances, and starts them again. Returns whether they run. */
    boolean restart();

    /** Lets the group process records, if it is stopped or paused. */
    void resume();

    boolean reads(String topic, int partition) throws ExecutionException, InterruptedException;

    Map<TopicPartition, Long> committedOffsets(Admin admin) throws ExecutionException, InterruptedException;
}

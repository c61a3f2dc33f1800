package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.recording.RecordingFiles;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

@Tag("long")
class RecordedIncidentsTest {

    @TestFactory
    Stream<DynamicTest> each_recording_gets_its_cause_in_time_and_no_other_alarm() {
        return RecordingFiles.PROJECT.names().stream()
                .filter(Selection::includes)
                .map(name -> Selection.test(name, name, Plan::asRecorded, Replay::assertRight));
    }
}

package dev.topoxy.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class CpuClockTest {

    @Test
    void counts_the_time_of_a_thread_that_has_ended() throws InterruptedException {
        CpuClock clock = new CpuClock(ProcessHandle.current().pid());
        long nanos = Duration.ofMillis(300).toNanos();
        Thread busy = new Thread(() -> {
            while (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() < nanos) {
                Thread.onSpinWait();
            }
        });
        busy.start();
        busy.join();

        assertThat(clock.seconds()).isGreaterThan(0.25);
    }
}

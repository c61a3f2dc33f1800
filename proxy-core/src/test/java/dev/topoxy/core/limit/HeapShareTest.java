package dev.topoxy.core.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapPart.Loss;
import org.junit.jupiter.api.Test;

class HeapShareTest {

    private static final HeapPart CACHE = new HeapPart("cache", "tests", 25);
    private static final HeapPart OFFSETS =
            new HeapPart("offsets", "groups", 10, Loss.EVIDENCE, "Commits and lag may be missing");
    private static final HeapPart PENDING_COMMITS =
            new HeapPart("pending_commits", "offsets", 25, Loss.EVIDENCE, "Commits in transactions may be missing");
    private static final HeapPart PLAIN_CONSUMERS = new HeapPart(
            "plain_consumers", "groups", 5, Loss.OWN_GROUPS, "Members of plain consumer groups may be missing");

    @Test
    void a_full_share_rejects_until_memory_is_returned() {
        HeapShare share = HeapShare.ofBytes(100);

        assertThat(share.tryAcquire(60)).isTrue();
        assertThat(share.tryAcquire(41)).isFalse();
        assertThat(share.used()).isEqualTo(60);
        assertThat(share.rejections()).isEqualTo(1);

        share.release(60);
        assertThat(share.tryAcquire(100)).isTrue();
    }

    @Test
    void a_size_that_exceeds_every_share_is_rejected() {
        HeapShare share = HeapShare.ofBytes(100);
        share.tryAcquire(50);

        assertThat(share.tryAcquire(Long.MAX_VALUE)).isFalse();
        assertThat(share.used()).isEqualTo(50);
    }

    @Test
    void a_cache_counts_in_its_share_and_is_full_without_a_shortage() {
        HeapShare share = HeapShare.ofBytes(100);
        HeapShare part = share.part(CACHE);

        assertThat(part.tryAcquire(20)).isTrue();
        assertThat(part.tryAcquire(6)).isFalse();
        assertThat(share.tryAcquire(80)).isTrue();
        assertThat(part.tryAcquire(1)).isFalse();
        assertThat(share.shortage()).isEmpty();

        part.release(20);
        assertThat(share.used()).isEqualTo(80);
        assertThat(part.used()).isZero();
    }

    @Test
    void evidence_that_does_not_fit_into_its_part_is_a_shortage_of_the_share() {
        HeapShare share = new HeapShare("groups", 10_000, "Groups are missing");

        assertThat(share.part(OFFSETS).part(PENDING_COMMITS).tryAcquire(1_000)).isFalse();

        assertThat(share.rejections()).isEqualTo(1);
        assertThat(share.isFull()).isFalse();
        assertThat(share.shortage())
                .contains("The heap share for groups is full. Commits in transactions may be missing. Raise -Xmx.");
    }

    @Test
    void too_many_plain_consumers_are_counted_but_say_nothing_about_other_groups() {
        HeapShare share = HeapShare.ofBytes(10_000);

        assertThat(share.part(PLAIN_CONSUMERS).tryAcquire(9_000)).isFalse();

        assertThat(share.rejections()).isEqualTo(1);
        assertThat(share.part(PLAIN_CONSUMERS).isFull()).isTrue();
        assertThat(share.shortage()).isEmpty();
    }

    @Test
    void all_clusters_use_the_same_part() {
        HeapShare share = HeapShare.ofBytes(100);

        assertThat(share.part(CACHE).tryAcquire(20)).isTrue();
        assertThat(share.part(CACHE).tryAcquire(20)).isFalse();
    }

    @Test
    void a_rejection_is_a_shortage_with_its_effect_and_its_fix() {
        HeapShare share = new HeapShare("groups", 100, "Groups are missing");

        share.tryAcquire(101);

        assertThat(share.shortage()).contains("The heap share for groups is full. Groups are missing. Raise -Xmx.");
    }
}

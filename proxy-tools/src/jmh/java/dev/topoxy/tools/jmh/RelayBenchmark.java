package dev.topoxy.tools.jmh;

import dev.topoxy.core.address.AddressMap;
import dev.topoxy.core.address.AddressRewriters;
import dev.topoxy.core.address.FrameRewriter;
import dev.topoxy.core.wire.FrameDecoder;
import dev.topoxy.core.wire.FrameRouter;
import dev.topoxy.core.wire.FrameSink;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures the decoding and rewriting of a response, from the read buffers to the write. */
@Fork(jvmArgsAppend = {"-Djmh.executor=CUSTOM", "-Djmh.executor.class=dev.topoxy.tools.jmh.EventLoopThreads"})
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class RelayBenchmark {

    private static final int MEBIBYTE = 1 << 20;

    /** Version 12 has no broker addresses, so the response is not parsed. Version 17 has them. */
    @Param({"12", "17"})
    public short fetchVersion;

    private final AddressMap map = BenchmarkFrames.map();
    private EmbeddedChannel channel;
    private List<ByteBuf> megabyte;
    private List<ByteBuf> heartbeat;

    @Setup
    public void fill() {
        channel = new EmbeddedChannel(FrameDecoder.forResponses(new Router()));
        megabyte = BenchmarkFrames.reads(BenchmarkFrames.fetch(fetchVersion, 4, MEBIBYTE / 4));
        heartbeat = BenchmarkFrames.reads(PooledByteBufAllocator.DEFAULT.buffer().writeInt(60).writeZero(60));
    }

    @Benchmark
    public void fetchOfOneMebibyte() {
        feed(megabyte);
    }

    @Benchmark
    public void headerOfASmallFrame() {
        feed(heartbeat);
    }

    private void feed(List<ByteBuf> reads) {
        for (int i = 0; i < reads.size(); i++) {
            channel.pipeline().fireChannelRead(reads.get(i).retainedDuplicate());
        }
    }

    private final class Router implements FrameRouter {
        @Override
        public FrameSink route(ByteBuf bytes, int index, int frameBytes) {
            return AddressRewriters.forResponse(
                            ApiKeys.FETCH.id, frameBytes < 100 ? 0 : fetchVersion, map, PooledByteBufAllocator.DEFAULT)
                    .<FrameSink>map(Rewritten::new)
                    .orElse(RelayBenchmark::forward);
        }
    }

    private static void forward(ByteBuf bytes, boolean last) {
        bytes.release();
    }

    private record Rewritten(FrameRewriter rewriter) implements FrameSink {
        @Override
        public void accept(ByteBuf bytes, boolean last) {
            rewriter.rewrite(bytes, ByteBuf::release);
        }
    }
}

package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.themisdb.client.errors.ForbiddenException;
import dev.themisdb.client.otel.OpenTelemetryHooks;
import dev.themisdb.client.testing.FakeTransport;
import dev.themisdb.client.testing.Responses;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class OpenTelemetryTest {

  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final OpenTelemetrySdk sdk =
      OpenTelemetrySdk.builder()
          .setTracerProvider(
              SdkTracerProvider.builder()
                  .addSpanProcessor(SimpleSpanProcessor.create(spans))
                  .build())
          .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
          .build();

  @AfterEach
  void close() {
    sdk.close();
  }

  @Test
  void callCreatesSpanAndPropagatesContext() {
    FakeTransport transport =
        new FakeTransport(request -> Responses.problem(403, "forbidden", false));
    try (ThemisClient client =
        ThemisClient.builder()
            .endpoints("http://fake:1")
            .transport(transport)
            .hooks(new OpenTelemetryHooks(sdk))
            .build()) {
      assertThrows(
          ForbiddenException.class,
          () -> client.get("document", "things", UUID.randomUUID().toString()));
    }
    SpanData span = spans.getFinishedSpanItems().get(0);
    assertEquals("themis getEntity", span.getName());
    assertEquals(SpanKind.CLIENT, span.getKind());
    assertEquals(StatusCode.ERROR, span.getStatus().getStatusCode());
    assertEquals(
        "ForbiddenException", span.getAttributes().get(AttributeKey.stringKey("error.type")));
    String parent = transport.requests().get(0).headers().get("traceparent");
    assertTrue(parent.contains(span.getSpanId()), parent);
  }

  @Test
  void batchSpansAreChildrenOfCaller() {
    List<String> uuids = Nodes.uuidsAt(0, 1, 2);
    try (ThemisClient client = traced(ThemisClient.builder(), 3)) {
      assertEquals(
          3,
          spansBelowCaller(
              () -> client.batchGet("document", "things", uuids, ReadOptions.eventual())));
    }
  }

  @Test
  void asyncBatchSpansAreChildrenOfCaller() {

    List<String> uuids = Nodes.uuidsAt(0, 1);
    try (AsyncThemisClient client = traced(AsyncThemisClient.builder(), 2)) {
      assertEquals(
          2,
          spansBelowCaller(
              () -> client.batchGet("document", "things", uuids, ReadOptions.eventual()).join()));
    }
  }

  private <C> C traced(ClientBuilder<C> builder, int requests) {
    // Hold responses until all requests arrive, to force several threads.
    CountDownLatch all = new CountDownLatch(requests);
    Nodes nodes =
        new Nodes(
            request -> {
              all.countDown();
              all.await();
              return Responses.json(200, Map.of("items", List.of(Map.of("urn", "", "version", 1))));
            });
    return builder
        .endpoints(Nodes.url(0))
        .transport(nodes)
        .hooks(new OpenTelemetryHooks(sdk))
        .build();
  }

  private long spansBelowCaller(Runnable call) {
    Span caller = sdk.getTracer("test").spanBuilder("caller").startSpan();
    Context.current().with(caller).wrap(call).run();
    String parent = caller.getSpanContext().getSpanId();
    return spans.getFinishedSpanItems().stream()
        .filter(span -> span.getParentSpanId().equals(parent))
        .count();
  }
}

"""Turns the definitions of metrics into prometheus_client's objects, and collects them for a scrape."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from dataclasses import dataclass
from enum import StrEnum
from itertools import accumulate

from prometheus_client import Counter, Gauge, Metric, disable_created_metrics
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, HistogramMetricFamily

from themis_server.observability.histogram import Histogram

disable_created_metrics()  # type: ignore[no-untyped-call]


class Kind(StrEnum):
    """The Prometheus metric type."""

    COUNTER = "counter"
    GAUGE = "gauge"
    HISTOGRAM = "histogram"


@dataclass(frozen=True, slots=True)
class HistogramAlias:
    """A second name under which a histogram is exported, with its bounds and sum multiplied by `scale`."""

    name: str
    scale: int = 1


@dataclass(frozen=True, slots=True)
class MetricSpec:
    """The definition of a metric: its name with its unit last, its help, its labels, a histogram's bucket bounds."""

    name: str
    kind: Kind
    help: str
    labels: tuple[str, ...] = ()
    bounds: tuple[float, ...] = ()
    alias: HistogramAlias | None = None


class Registry:
    """The collector of all metrics of a node.

    Unlike `CollectorRegistry`, it takes both `themis_queries` and `themis_queries_total`, and omits only what fails:
    scrapes matter most when part of the node is failing. `on_failure` gets the name of that part and its exception.
    """

    def __init__(self, on_failure: Callable[[str, Exception], None]) -> None:
        self._on_failure = on_failure
        self._hooks: list[Callable[[], None]] = []
        self._collectors: dict[str, Callable[[], Iterable[Metric]]] = {}

    def counter(self, spec: MetricSpec) -> Counter:
        """Create and register a counter."""
        counter = Counter(spec.name, spec.help, spec.labels, registry=None)
        self.register(spec.name, counter.collect)
        return counter

    def gauge(self, spec: MetricSpec) -> Gauge:
        """Create and register a gauge."""
        gauge = Gauge(spec.name, spec.help, spec.labels, registry=None)
        self.register(spec.name, gauge.collect)
        return gauge

    def histogram(self, spec: MetricSpec) -> Histogram:
        """Create and register a histogram without labels."""
        histogram = Histogram(spec.bounds)
        self.register(spec.name, lambda: histogram_families(spec, {(): histogram}))
        return histogram

    def register(self, name: str, collect: Callable[[], Iterable[Metric]]) -> None:
        """Call `collect` at every scrape."""
        if name in self._collectors:
            raise ValueError(f"{name} is defined already")
        self._collectors[name] = collect

    def before_scrape(self, hook: Callable[[], None]) -> None:
        """Call `hook` before every scrape, to copy statistics into metrics."""
        self._hooks.append(hook)

    def collect(self) -> Iterator[Metric]:
        """Yield every metric, also those without samples."""
        for hook in self._hooks:
            try:
                hook()
            except Exception as error:
                self._on_failure(getattr(hook, "__qualname__", repr(hook)), error)
        for name, collect in self._collectors.items():
            try:
                yield from collect()
            except Exception as error:
                self._on_failure(name, error)


def family(spec: MetricSpec, values: Mapping[tuple[str, ...], float | None]) -> Metric:
    """Return a counter or gauge with a sample for each tuple of label values, unless its value is None."""
    kind = CounterMetricFamily if spec.kind is Kind.COUNTER else GaugeMetricFamily
    metric = kind(spec.name, spec.help, labels=spec.labels)
    for labels, value in values.items():
        if value is not None:
            metric.add_metric(labels, value)
    return metric


def histogram_families(spec: MetricSpec, histograms: Mapping[tuple[str, ...], Histogram]) -> Iterator[Metric]:
    """Yield the histograms of a metric under its name and its alias."""
    names = [(spec.name, spec.help, 1)]
    if spec.alias:
        names.append((spec.alias.name, f"Alias of {spec.name}.", spec.alias.scale))
    for name, text, scale in names:
        metric = HistogramMetricFamily(name, text, labels=spec.labels)
        bounds = [*[str(bound * scale) for bound in spec.bounds], "+Inf"]
        for labels, histogram in histograms.items():
            buckets = list(zip(bounds, accumulate(histogram.counts), strict=True))
            metric.add_metric(labels, buckets, histogram.sum * scale)
        yield metric


def value_of(metric: Counter | Gauge) -> float:
    """Return the value of a metric without labels, or of a child. It takes microseconds."""
    (collected,) = metric.collect()
    return collected.samples[0].value


def set_total(counter: Counter, total: float) -> None:
    """Make a counter show a total that a component keeps itself."""
    counter.reset()
    counter.inc(total)


def retain(gauge: Gauge, label_values: Container[str]) -> None:
    """Remove all other children of a gauge with one label."""
    (collected,) = gauge.collect()
    for sample in collected.samples:
        (value,) = sample.labels.values()
        if value not in label_values:
            gauge.remove(value)

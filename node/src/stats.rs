//! This node's statistics for `woadctl top`: selected metrics, summed over all labels except the listed ones.

use std::collections::BTreeMap;

use prometheus::proto::MetricType;

use crate::metrics::NodeMetrics;

/// The names of the reported metrics, each with the labels to group by.
const REPORTED_METRICS: [(&str, &[&str]); 10] = [
    ("woad_backup_verified_timestamp_seconds", &[]),
    ("woad_clock_offset_seconds", &[]),
    ("woad_commit_seconds", &[]),
    ("woad_disk_free_bytes", &[]),
    ("woad_http_request_seconds", &[]),
    ("woad_http_requests_total", &["code"]),
    ("woad_memory_used_bytes", &[]),
    ("woad_requests_under_way", &[]),
    ("woad_tls_certificate_not_after_timestamp_seconds", &[]),
    ("woad_tokens_total", &["grant", "outcome"]),
];

/// Returns the statistics as JSON, for other nodes.
#[must_use]
pub fn to_json(metrics: &NodeMetrics) -> Option<String> {
    serde_json::to_string(&collect_stats(metrics)).ok()
}

#[expect(clippy::cast_precision_loss, reason = "precision is lost only beyond 2⁵³ requests")]
fn collect_stats(metrics: &NodeMetrics) -> BTreeMap<String, f64> {
    let mut totals = BTreeMap::new();
    for family in metrics.registry().gather() {
        let Some((name, group_by)) = REPORTED_METRICS.iter().find(|(name, _)| *name == family.name()) else { continue };
        for metric in family.get_metric() {
            let find_label = |label_name: &&str| metric.get_label().iter().find(|pair| pair.name() == *label_name);
            let labels = group_by.iter().map(|label_name| find_label(label_name).map_or("", |pair| pair.value()));
            let key = std::iter::once(*name).chain(labels).collect::<Vec<_>>().join(" ");
            let mut add = |key: String, value: f64| *totals.entry(key).or_default() += value;
            match family.get_field_type() {
                MetricType::HISTOGRAM => {
                    let histogram = metric.get_histogram();
                    for bucket in histogram.get_bucket().iter().filter(|bucket| bucket.upper_bound().is_finite()) {
                        add(format!("{key} {}", bucket.upper_bound()), bucket.cumulative_count() as f64);
                    }
                    add(format!("{key} inf"), histogram.get_sample_count() as f64);
                }
                MetricType::COUNTER => add(key, metric.get_counter().get_value()),
                _ => add(key, metric.get_gauge().get_value()),
            }
        }
    }
    totals
}

#[cfg(test)]
mod tests {
    use axum::http::{Method, StatusCode};

    use super::*;

    #[test]
    fn metrics_are_summed_over_unlisted_labels() {
        let metrics = NodeMetrics::new().unwrap();
        let http = woad_http::Metrics::register(metrics.registry()).unwrap();
        let elapsed = std::time::Duration::from_millis(2);
        for (route, status) in [("/token", 200), ("/jwk", 200), ("/token", 503)] {
            http.record_response(route, &Method::GET, StatusCode::from_u16(status).unwrap(), elapsed);
        }
        let figures = collect_stats(&metrics);
        let stat = |name: &str| figures.get(name).copied().unwrap_or_default();
        assert!((stat("woad_http_requests_total 200") - 2.0).abs() < 1e-9, "{figures:?}");
        assert!((stat("woad_http_request_seconds 0.001") - 0.0).abs() < 1e-9, "{figures:?}");
        assert!((stat("woad_http_request_seconds inf") - 3.0).abs() < 1e-9, "{figures:?}");
    }
}

//! Tracks attributes that clients send but no schema declares. They are dropped, as RFC 7644 §3.3 allows, but never
//! silently: the log names them and a metric counts them.

use woad_http::Metrics;
use woad_scim_resources::path::truncate;
use woad_scim_resources::schema::ResourceType;

/// The maximum number of names in one log line.
const MAX_LOGGED_NAMES: usize = 20;

/// The undeclared attributes of one request.
#[derive(Debug, Default)]
pub(crate) struct IgnoredAttributes {
    names: Vec<String>,
    count: u64,
}

impl IgnoredAttributes {
    /// Records an attribute or a schema by its name or path.
    pub(crate) fn add(&mut self, name: &str) {
        self.count += 1;
        if self.names.len() < MAX_LOGGED_NAMES {
            self.names.push(truncate(name));
        }
    }

    /// Logs and counts the ignored attributes, if there are any.
    pub(crate) fn report(self, kind: &ResourceType, client: &str, metrics: &Metrics) {
        if self.count > 0 {
            metrics.record_scim_ignored(kind.name, self.count);
            let resource = kind.name;
            let count = self.count;
            tracing::info!(client_id = client, resource, count, names = ?self.names, "ignored undeclared attributes");
        }
    }
}

#[cfg(test)]
impl IgnoredAttributes {
    pub(crate) fn names(&self) -> Vec<&str> {
        self.names.iter().map(String::as_str).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_truncated_but_all_are_counted() {
        let mut ignored = IgnoredAttributes::default();
        ignored.add(&"ä".repeat(129));
        (0..100).for_each(|n| ignored.add(&n.to_string()));
        assert_eq!(ignored.names[0], format!("{}…", "ä".repeat(128)));
        assert_eq!((ignored.names.len(), ignored.count), (20, 101));
    }
}

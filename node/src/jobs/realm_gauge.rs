//! A gauge whose value is the sum of what each realm's task reports.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use prometheus::IntGauge;
use woad_identity::RealmId;

/// A gauge that sums one count for each realm.
#[derive(Clone, Debug)]
pub(super) struct RealmGauge {
    pub(super) gauge: IntGauge,
    counts: Arc<Mutex<BTreeMap<RealmId, usize>>>,
}

impl RealmGauge {
    pub(super) fn new(name: &str, help: &str) -> prometheus::Result<Self> {
        Ok(Self { gauge: IntGauge::new(name, help)?, counts: Arc::default() })
    }

    /// Replaces a realm's count.
    pub(super) fn set(&self, realm: &RealmId, count: usize) {
        let mut counts = self.counts.lock();
        let previous = if count == 0 { counts.remove(realm) } else { counts.insert(realm.clone(), count) };
        if previous.unwrap_or_default() != count {
            self.gauge.set(i64::try_from(counts.values().sum::<usize>()).unwrap_or(i64::MAX));
        }
    }

    pub(super) fn clear(&self) {
        self.counts.lock().clear();
        self.gauge.set(0);
    }

    #[cfg(test)]
    pub(super) fn get(&self) -> i64 {
        self.gauge.get()
    }
}

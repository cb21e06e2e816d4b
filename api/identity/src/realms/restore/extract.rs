//! The facts about which `woadctl backup extract` warns: tables that it leaves out, and access that was narrowed later.

use std::collections::BTreeMap;

use raft_store_core::{Abort, View};
use serde::Serialize;

use super::lifecycle::OnExtract;
use super::{Kind, RestorePlan, Withdrawal, summary};
use crate::realm;
use crate::tables::LIFECYCLES;

/// The names of the tables that have records in a realm which an extract does not write.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ExtractOmissions {
    /// In the extract of a user.
    pub user: Vec<&'static str>,
    /// In the extract of a group, which includes its members.
    pub group: Vec<&'static str>,
}

/// The omissions of each realm, by its id.
///
/// # Errors
/// When storage fails.
pub fn extract_omissions(view: &View<'_>) -> Result<BTreeMap<String, ExtractOmissions>, Abort> {
    let mut all = BTreeMap::new();
    for realm in realm::list(view)? {
        let mut omissions = ExtractOmissions::default();
        for table in LIFECYCLES {
            let action = table.on_extract();
            if matches!(action, OnExtract::OmittedForUsers | OnExtract::OmittedForGroups)
                && table.has_records(view, Some(&realm.key))?
            {
                omissions.group.push(table.name());
                omissions.user.extend((action == OnExtract::OmittedForUsers).then(|| table.name()));
            }
        }
        all.insert(realm.key.to_string(), omissions);
    }
    Ok(all)
}

/// The revocations that change records which an extract writes. It reports deleted users separately.
const EXTRACTED_KINDS: [Kind; 7] =
    [Kind::Suspension, Kind::EndTime, Kind::Administrator, Kind::Reader, Kind::Member, Kind::Manager, Kind::Identity];

/// The changes that narrowed access in a realm after the restore point.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct LaterRestrictions {
    /// The revocations that are repeated and can change an extract: a line for each kind, with its count and authors.
    pub repeated: Vec<String>,
    /// The number of changes that are not repeated.
    pub reverted: usize,
}

/// The later restrictions of each realm that has any, by its id.
#[must_use]
pub fn later_restrictions(plan: &RestorePlan) -> BTreeMap<String, LaterRestrictions> {
    let mut repeated: BTreeMap<&str, Vec<Withdrawal>> = BTreeMap::new();
    for withdrawal in plan.withdrawals.iter().filter(|withdrawal| EXTRACTED_KINDS.contains(&withdrawal.kind)) {
        repeated.entry(&withdrawal.realm).or_default().push(withdrawal.clone());
    }
    let mut all: BTreeMap<String, LaterRestrictions> = BTreeMap::new();
    for (realm, withdrawals) in repeated {
        all.entry(realm.to_owned()).or_default().repeated =
            summary(&withdrawals).to_string().lines().map(str::to_owned).collect();
    }
    for restriction in plan.reverted.iter().filter(|restriction| !restriction.realm.is_empty()) {
        all.entry(restriction.realm.clone()).or_default().reverted += 1;
    }
    all
}

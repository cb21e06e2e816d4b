//! The tables that `woadctl backup extract` leaves out.

use std::collections::BTreeMap;

use raft_store_core::{Abort, View};
use serde::Serialize;

use super::lifecycle::OnExtract;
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

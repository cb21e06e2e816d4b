//! The realm of a page request, with the data that its error pages need.

use raft_store_core::{Freshness, Revision, StoredRecord};
use woad_identity::RealmId;
use woad_identity::realms::realm::{self, Realms};

use crate::context::RequestContext;
use crate::services::Services;

/// A realm and the version of its logo. Both are read in advance, because error pages are rendered without the store.
pub(crate) struct PageRealm {
    pub(crate) record: StoredRecord<Realms>,
    pub(crate) logo_revision: Option<Revision>,
}

impl PageRealm {
    /// Looks up the realm's logo in this replica's state. A logo that cannot be read counts as missing.
    pub(crate) async fn load(services: &Services, context: &RequestContext, record: StoredRecord<Realms>) -> Self {
        Self { logo_revision: find_logo_revision(services, context, &record.key).await, record }
    }
}

async fn find_logo_revision(services: &Services, context: &RequestContext, realm: &RealmId) -> Option<Revision> {
    if let Some(cached) = services.logo_revisions.get(realm, services.store.applied()) {
        return cached;
    }
    let request = context.store_request();
    let found = services.store.view(&request, Freshness::Local, |view| realm::get_logo(view, realm)).await.ok()?;
    let logo_revision = found.value.map(|logo| logo.revision);
    services.logo_revisions.insert(realm.clone(), logo_revision, found.revision);
    logo_revision
}

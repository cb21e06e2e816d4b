//! An in-memory backup target, and the work of the leader's jobs on the chain of the test realm.

use std::collections::BTreeMap;

use raft_store_core::{AuditChain, Read as _};
use zeroize::Zeroizing;

use super::{ArchivedPart, OpenedPart, PartContent, UploadedPart, add_part, draft_next_part, list_parts, set_age};
use crate::events::audit;
use crate::testing::{TestRealm, root};

pub(crate) fn chain() -> AuditChain {
    AuditChain::Realm("vo".to_owned())
}

/// Runs the index and the pruning until neither has anything to do.
pub(crate) fn prune(fixture: &TestRealm) {
    loop {
        while fixture.store.run(|tx| audit::run_index_step(tx, &chain())).unwrap() {}
        let Some(task) = fixture.store.with_view(|view| audit::next_task(view, &chain())).unwrap() else { return };
        fixture.store.run(|tx| audit::apply_task(tx, &task, "checkpoint")).unwrap();
    }
}

pub(crate) fn load_parts(fixture: &TestRealm) -> Vec<OpenedPart> {
    fixture.store.with_view(|view| list_parts(view, &chain())).unwrap().1
}

/// The plaintext of objects, by name.
#[derive(Default)]
pub(crate) struct FakeTarget(BTreeMap<String, Vec<u8>>);

impl FakeTarget {
    pub(crate) fn upload(&mut self, fixture: &TestRealm, row: ArchivedPart, content: &PartContent) -> UploadedPart {
        let object = format!("object-{}", self.0.len());
        self.0.insert(object.clone(), content.encode());
        let row = ArchivedPart { object, bytes: 10, ..row };
        let part = OpenedPart { chain: chain(), row, key: Zeroizing::new([7; 32]), pending_erasures: Vec::new() };
        let started_at = fixture.store.with_view(|view| Ok(view.now())).unwrap();
        UploadedPart { part, filter: content.build_filter(), started_at }
    }

    pub(crate) fn plaintext(&self, part: &OpenedPart) -> &[u8] {
        &self.0[&part.row.object]
    }

    pub(crate) fn read(&self, part: &OpenedPart) -> PartContent {
        PartContent::decode(part, self.plaintext(part)).unwrap()
    }

    /// Uploads the next part, if one is due, without recording it.
    pub(crate) fn upload_next(&mut self, fixture: &TestRealm) -> Option<(UploadedPart, PartContent)> {
        let (row, content) = fixture.store.with_view(|view| draft_next_part(view, &chain())).unwrap()?;
        Some((self.upload(fixture, row, &content), content))
    }

    /// Turns archiving on, lets ten seconds pass, and archives and prunes all events that are due.
    pub(crate) fn archive(&mut self, fixture: &TestRealm) {
        fixture.store.run(|tx| set_age(tx, &chain(), Some(1), &root())).unwrap();
        fixture.advance_seconds(10);
        while let Some((uploaded, content)) = self.upload_next(fixture) {
            assert!(fixture.store.run(|tx| add_part(tx, &uploaded, &content)).unwrap());
            prune(fixture);
        }
    }
}

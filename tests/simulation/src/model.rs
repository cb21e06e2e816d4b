//! A sequential model of the workload's tables, which determines the result that each transaction must return at its
//! revision.

use std::collections::{BTreeMap, BTreeSet};

use crate::operation::{FAMILY_REVOKED, NO_VALUE, ReadOperation, WriteOperation};
use crate::tables::MAX_GROUP_MEMBERS;

/// The state of a family of refresh tokens.
#[derive(Clone, Copy)]
struct FamilyState {
    valid_secret: u64,
    is_revoked: bool,
}

/// The state of the tables after some revision.
#[derive(Default)]
pub(crate) struct SequentialModel {
    codes: BTreeMap<u64, u64>,
    families: BTreeMap<u64, FamilyState>,
    counters: BTreeMap<u64, u64>,
    slots: BTreeMap<u64, u64>,
    registers: BTreeMap<u64, u64>,
    /// The holder and the expiry of each lease.
    leases: BTreeMap<u64, (u64, u64)>,
    groups: BTreeMap<u64, BTreeSet<u64>>,
    names: BTreeMap<u64, u64>,
    markers: BTreeMap<u64, u64>,
    clients: BTreeMap<u64, bool>,
    receipts: BTreeMap<u64, u64>,
}

impl SequentialModel {
    fn lease_holder(&self, lease: u64, now_ms: u64) -> Option<u64> {
        self.leases.get(&lease).filter(|(_, expires)| now_ms < *expires).map(|(holder, _)| *holder)
    }

    /// Returns the transaction's result if it writes nothing, or `None` if it commits.
    pub(crate) fn result_without_write(&self, write: WriteOperation, now_ms: u64) -> Option<u64> {
        match write {
            WriteOperation::IssueCode { code } => self.codes.contains_key(&code).then_some(NO_VALUE),
            WriteOperation::ConsumeCode { code } => (!self.codes.contains_key(&code)).then_some(NO_VALUE),
            WriteOperation::Rotate { family, .. } => {
                self.families.get(&family).and_then(|state| state.is_revoked.then_some(NO_VALUE))
            }
            WriteOperation::TakeSlot { slot } => self.slots.get(&slot).copied(),
            WriteOperation::ReleaseSlot { slot } => (!self.slots.contains_key(&slot)).then_some(NO_VALUE),
            WriteOperation::AcquireLease { lease, .. } => self.lease_holder(lease, now_ms),
            WriteOperation::Join { group } => {
                let members = self.groups.get(&group).map_or(0, BTreeSet::len);
                (members >= MAX_GROUP_MEMBERS).then_some(members as u64)
            }
            WriteOperation::Leave { group } => {
                self.groups.get(&group).is_none_or(BTreeSet::is_empty).then_some(NO_VALUE)
            }
            WriteOperation::Create { name } => self.names.contains_key(&name).then_some(NO_VALUE),
            WriteOperation::Remove { name } => (!self.names.contains_key(&name)).then_some(NO_VALUE),
            WriteOperation::Increment { .. }
            | WriteOperation::Set { .. }
            | WriteOperation::Revoke { .. }
            | WriteOperation::Suspend { .. } => None,
        }
    }

    /// Applies the transaction and returns its result. `Err` holds the result that it should have returned without
    /// committing. The transaction was evaluated at `now_ms` and applied at `timestamp_ms`.
    pub(crate) fn commit(
        &mut self,
        id: u64,
        write: WriteOperation,
        now_ms: u64,
        timestamp_ms: u64,
        revision: u64,
    ) -> Result<u64, u64> {
        if let Some(result) = self.result_without_write(write, now_ms.max(timestamp_ms)) {
            return Err(result);
        }
        self.receipts.insert(id, revision);
        Ok(match write {
            WriteOperation::IssueCode { code } => {
                self.codes.insert(code, id);
                0
            }
            WriteOperation::ConsumeCode { code } => self.codes.remove(&code).unwrap_or(NO_VALUE),
            WriteOperation::Rotate { family, presented_secret } => {
                let current = self.families.get(&family).copied();
                match current {
                    Some(FamilyState { valid_secret, .. }) if valid_secret != presented_secret => {
                        self.families.insert(family, FamilyState { valid_secret, is_revoked: true });
                        FAMILY_REVOKED
                    }
                    _ => {
                        self.families.insert(family, FamilyState { valid_secret: id, is_revoked: false });
                        id
                    }
                }
            }
            WriteOperation::Increment { counter } => {
                let count = self.counters.entry(counter).or_default();
                *count += 1;
                *count
            }
            WriteOperation::TakeSlot { slot } => {
                self.slots.insert(slot, id);
                id
            }
            WriteOperation::ReleaseSlot { slot } => self.slots.remove(&slot).unwrap_or(NO_VALUE),
            WriteOperation::Set { register } => {
                self.registers.insert(register, id);
                id
            }
            WriteOperation::AcquireLease { lease, duration_ms: ms } => {
                self.leases.insert(lease, (id, now_ms + ms));
                id
            }
            WriteOperation::Join { group } => {
                let members = self.groups.entry(group).or_default();
                members.insert(id);
                members.len() as u64
            }
            WriteOperation::Leave { group } => {
                self.groups.get_mut(&group).and_then(BTreeSet::pop_first).unwrap_or(NO_VALUE)
            }
            WriteOperation::Create { name } => {
                self.names.insert(name, id);
                id
            }
            WriteOperation::Remove { name } => self.names.remove(&name).unwrap_or(NO_VALUE),
            WriteOperation::Revoke { client } => {
                self.markers.insert(client, revision);
                0
            }
            WriteOperation::Suspend { client, active } => {
                self.clients.insert(client, active);
                id
            }
        })
    }

    /// Returns the result of a read at the given time.
    pub(crate) fn read(&self, read: ReadOperation, now_ms: u64) -> u64 {
        match read {
            ReadOperation::Code { code } => self.codes.get(&code).copied().unwrap_or(NO_VALUE),
            ReadOperation::Counter { counter } => self.counters.get(&counter).copied().unwrap_or(0),
            ReadOperation::Slot { slot } => self.slots.get(&slot).copied().unwrap_or(NO_VALUE),
            ReadOperation::Register { register } => self.registers.get(&register).copied().unwrap_or(NO_VALUE),
            ReadOperation::Lease { lease } => self.lease_holder(lease, now_ms).unwrap_or(NO_VALUE),
            ReadOperation::Group { group } => self.groups.get(&group).map_or(0, BTreeSet::len) as u64,
            ReadOperation::Name { name } => self.names.get(&name).copied().unwrap_or(NO_VALUE),
            ReadOperation::CanIssue { client } => u64::from(self.clients.get(&client).copied().unwrap_or(true)),
            ReadOperation::Introspect { client, .. } => self.markers.get(&client).copied().unwrap_or(0),
            ReadOperation::Receipt { transaction_id: of } => self.receipts.get(&of).copied().unwrap_or(NO_VALUE),
        }
    }
}

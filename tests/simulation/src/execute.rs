//! Executes operations against a store, as a protocol handler would.

use std::time::Duration;

use raft_store_core::{
    AbortError, Freshness, Read as _, Revision, Store, StoreError, StoreRequest, Tx, TxDecision, View,
};

use crate::operation::{CallOutcome, ClientCall, FAMILY_REVOKED, NO_VALUE, Operation, ReadOperation, WriteOperation};
use crate::tables::{
    Clients, Codes, Counters, Families, Leases, MAX_GROUP_MEMBERS, Members, MembersByGroup, NotBefore, Receipts,
    Registers, Row, Slots, Users, UsersByName, row,
};

/// Whether a successful call wrote to the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CallEffect {
    Write,
    ReadOnly,
}

/// Executes one operation and returns its outcome.
pub(crate) async fn execute(store: &Store, call: ClientCall) -> CallOutcome {
    let request = StoreRequest { id: String::new(), timeout: call.timeout };
    match call.operation {
        Operation::Write(write) => {
            let id = call.id;
            let response = store.transact(&request, |tx| {
                let now_ms = tx.now().0;
                Ok(match run_transaction(tx, id, write)? {
                    TxDecision::Commit(value) => {
                        tx.put_blind::<Receipts>(&id, &row(value, now_ms))?;
                        TxDecision::Commit((CallEffect::Write, value, now_ms))
                    }
                    TxDecision::NoWrite(value) => TxDecision::NoWrite((CallEffect::ReadOnly, value, now_ms)),
                })
            });
            to_outcome(response.await.map(|response| {
                let (effect, value, now_ms) = response.value;
                (effect, value, now_ms, response.revision, response.age)
            }))
        }
        Operation::Read(read, freshness) => {
            let response = store.view(&request, freshness, |view| Ok((run_query(view, read)?, view.now().0)));
            to_outcome(response.await.map(|response| {
                (CallEffect::ReadOnly, response.value.0, response.value.1, response.revision, response.age)
            }))
        }
    }
}

#[expect(clippy::needless_pass_by_value, reason = "the result is not used afterwards")]
fn to_outcome(result: Result<(CallEffect, u64, u64, Revision, Duration), StoreError>) -> CallOutcome {
    match result {
        Ok((CallEffect::Write, value, now_ms, revision, _)) => {
            CallOutcome::Committed { revision, result: value, now_ms }
        }
        Ok((CallEffect::ReadOnly, value, now_ms, revision, age)) => {
            CallOutcome::ReadOnly { revision, result: value, now_ms, age }
        }
        Err(StoreError::OutcomeUnknown { .. }) => CallOutcome::Unknown,
        Err(_) => CallOutcome::NotApplied,
    }
}

fn run_transaction(tx: &mut Tx<'_>, id: u64, write: WriteOperation) -> Result<TxDecision<u64>, AbortError> {
    Ok(match write {
        WriteOperation::IssueCode { code } => match tx.insert::<Codes>(code, row(id, 0))? {
            Ok(()) => TxDecision::Commit(0),
            Err(_) => TxDecision::NoWrite(NO_VALUE),
        },
        WriteOperation::ConsumeCode { code } => match tx.get::<Codes>(&code)? {
            Some(record) => {
                tx.delete::<Codes>(&code)?;
                TxDecision::Commit(record.row.a)
            }
            None => TxDecision::NoWrite(NO_VALUE),
        },
        WriteOperation::Rotate { family, presented_secret } => {
            match tx.get::<Families>(&family)?.map(|record| record.row) {
                None => put::<Families>(tx, family, row(id, 0), id)?,
                Some(Row { b: 1, .. }) => TxDecision::NoWrite(NO_VALUE),
                Some(existing) if existing.a == presented_secret => put::<Families>(tx, family, row(id, 0), id)?,
                Some(existing) => put::<Families>(tx, family, row(existing.a, 1), FAMILY_REVOKED)?,
            }
        }
        WriteOperation::Increment { counter } => {
            let next = tx.get::<Counters>(&counter)?.map_or(0, |record| record.row.a) + 1;
            put::<Counters>(tx, counter, row(next, id), next)?
        }
        WriteOperation::TakeSlot { slot } => match tx.get::<Slots>(&slot)? {
            None => put::<Slots>(tx, slot, row(id, 0), id)?,
            Some(existing_record) => TxDecision::NoWrite(existing_record.row.a),
        },
        WriteOperation::ReleaseSlot { slot } => match tx.get::<Slots>(&slot)? {
            Some(existing_record) => {
                tx.delete::<Slots>(&slot)?;
                TxDecision::Commit(existing_record.row.a)
            }
            None => TxDecision::NoWrite(NO_VALUE),
        },
        WriteOperation::Set { register } => {
            tx.put_blind::<Registers>(&register, &row(id, 0))?;
            TxDecision::Commit(id)
        }
        WriteOperation::AcquireLease { lease, duration_ms: ms } => {
            if let Some(existing_record) = tx.get::<Leases>(&lease)? {
                TxDecision::NoWrite(existing_record.row.a)
            } else {
                let expires_ms = tx.now().plus_ms(ms).0;
                put::<Leases>(tx, lease, Row { a: id, b: 0, expires_ms }, id)?
            }
        }
        WriteOperation::Join { group } => {
            let members = tx.all::<MembersByGroup>(&group)?;
            if members.len() >= MAX_GROUP_MEMBERS {
                TxDecision::NoWrite(members.len() as u64)
            } else {
                put::<Members>(tx, (group, id), row(0, 0), members.len() as u64 + 1)?
            }
        }
        WriteOperation::Leave { group } => match tx.all::<MembersByGroup>(&group)?.first().map(|record| record.key) {
            Some(key) => {
                tx.delete::<Members>(&key)?;
                TxDecision::Commit(key.1)
            }
            None => TxDecision::NoWrite(NO_VALUE),
        },
        WriteOperation::Create { name } => match tx.insert::<Users>(id, row(name, 0))? {
            Ok(()) => TxDecision::Commit(id),
            Err(_) => TxDecision::NoWrite(NO_VALUE),
        },
        WriteOperation::Remove { name } => match tx.find::<UsersByName>(&name)?.map(|record| record.key) {
            Some(user) => {
                tx.delete::<Users>(&user)?;
                TxDecision::Commit(user)
            }
            None => TxDecision::NoWrite(NO_VALUE),
        },
        WriteOperation::Revoke { client } => {
            tx.touch::<NotBefore>(&client);
            TxDecision::Commit(0)
        }
        WriteOperation::Suspend { client, active } => put::<Clients>(tx, client, row(u64::from(active), id), id)?,
    })
}

fn put<T: raft_store_core::Table<Row = Row>>(
    tx: &mut Tx<'_>,
    key: T::Key,
    row: Row,
    value: u64,
) -> Result<TxDecision<u64>, AbortError> {
    let _ = tx.put::<T>(key, row)?;
    Ok(TxDecision::Commit(value))
}

/// Serves a read from a view.
pub(crate) fn run_query(view: &View<'_>, read: ReadOperation) -> Result<u64, AbortError> {
    Ok(match read {
        ReadOperation::Code { code } => view.get::<Codes>(&code)?.map_or(NO_VALUE, |record| record.row.a),
        ReadOperation::Counter { counter } => view.get::<Counters>(&counter)?.map_or(0, |record| record.row.a),
        ReadOperation::Slot { slot } => view.get::<Slots>(&slot)?.map_or(NO_VALUE, |record| record.row.a),
        ReadOperation::Register { register } => {
            view.get::<Registers>(&register)?.map_or(NO_VALUE, |record| record.row.a)
        }
        ReadOperation::Lease { lease } => view.get::<Leases>(&lease)?.map_or(NO_VALUE, |record| record.row.a),
        ReadOperation::Group { group } => view.all::<MembersByGroup>(&group)?.len() as u64,
        ReadOperation::Name { name } => view.find::<UsersByName>(&name)?.map_or(NO_VALUE, |record| record.key),
        ReadOperation::CanIssue { client } => view.get::<Clients>(&client)?.map_or(1, |record| record.row.a),
        ReadOperation::Introspect { client, .. } => view.marker::<NotBefore>(&client)?.map_or(0, |revision| revision.0),
        ReadOperation::Receipt { transaction_id: of } => {
            view.get::<Receipts>(&of)?.map_or(NO_VALUE, |record| record.revision.0)
        }
    })
}

/// Reads every receipt: the operation's ID, revision, result and evaluation time.
pub(crate) async fn read_receipts(
    store: &Store,
    timeout: Duration,
) -> Result<Vec<(u64, Revision, u64, u64)>, StoreError> {
    let request = StoreRequest { id: String::new(), timeout };
    let response = store.view(&request, Freshness::Linearizable, |view| {
        let receipts = view.scan::<Receipts>(&(), None, usize::MAX)?;
        Ok(receipts
            .into_iter()
            .map(|record| (record.key, record.revision, record.row.a, record.row.b))
            .collect::<Vec<_>>())
    });
    Ok(response.await?.value)
}

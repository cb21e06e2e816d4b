//! Executes operations against a store, as a protocol handler would.

use std::time::Duration;

use raft_store_core::{Abort, Freshness, Read as _, Request, Revision, Store, StoreError, Tx, TxDecision, View};

use crate::op::{Call, ENDED, Ended, NONE, Op, Read, Write};
use crate::tables::{
    ByName, Clients, Codes, Counters, Families, Leases, Members, NotBefore, OfGroup, QUOTA, Receipts, Registers, Row,
    Slots, Users, row,
};

/// Executes one operation and returns its outcome.
pub(crate) async fn perform(store: &Store, call: Call) -> Ended {
    let request = Request { id: String::new(), within: call.within };
    match call.op {
        Op::Write(write) => {
            let id = call.id;
            let done = store.transact(&request, |tx| {
                let now = tx.now().0;
                Ok(match transaction(tx, id, write)? {
                    TxDecision::Commit(answer) => {
                        tx.put_blind::<Receipts>(&id, &row(answer, now))?;
                        TxDecision::Commit((true, answer, now))
                    }
                    TxDecision::NoWrite(answer) => TxDecision::NoWrite((false, answer, now)),
                })
            });
            ended(done.await.map(|done| {
                let (wrote, answer, now) = done.answer;
                (wrote, answer, now, done.revision, done.age)
            }))
        }
        Op::Read(read, fresh) => {
            let done = store.view(&request, fresh, |view| Ok((question(view, read)?, view.now().0)));
            ended(done.await.map(|done| (false, done.answer.0, done.answer.1, done.revision, done.age)))
        }
    }
}

#[expect(clippy::needless_pass_by_value, reason = "the result is not used afterwards")]
fn ended(result: Result<(bool, u64, u64, Revision, Duration), StoreError>) -> Ended {
    match result {
        Ok((true, answer, now, revision, _)) => Ended::Committed { revision, answer, now },
        Ok((false, answer, now, revision, age)) => Ended::Answered { revision, answer, now, age },
        Err(StoreError::Unknown { .. }) => Ended::Unknown,
        Err(_) => Ended::NotDone,
    }
}

fn transaction(tx: &mut Tx<'_>, id: u64, write: Write) -> Result<TxDecision<u64>, Abort> {
    Ok(match write {
        Write::Mint { code } => match tx.insert::<Codes>(code, row(id, 0))? {
            Ok(()) => TxDecision::Commit(0),
            Err(_) => TxDecision::NoWrite(NONE),
        },
        Write::Consume { code } => match tx.get::<Codes>(&code)? {
            Some(found) => {
                tx.delete::<Codes>(&code)?;
                TxDecision::Commit(found.row.a)
            }
            None => TxDecision::NoWrite(NONE),
        },
        Write::Rotate { family, presented } => match tx.get::<Families>(&family)?.map(|found| found.row) {
            None => put::<Families>(tx, family, row(id, 0), id)?,
            Some(Row { b: 1, .. }) => TxDecision::NoWrite(NONE),
            Some(known) if known.a == presented => put::<Families>(tx, family, row(id, 0), id)?,
            Some(known) => put::<Families>(tx, family, row(known.a, 1), ENDED)?,
        },
        Write::Increment { counter } => {
            let next = tx.get::<Counters>(&counter)?.map_or(0, |found| found.row.a) + 1;
            put::<Counters>(tx, counter, row(next, id), next)?
        }
        Write::Take { slot } => match tx.get::<Slots>(&slot)? {
            None => put::<Slots>(tx, slot, row(id, 0), id)?,
            Some(held) => TxDecision::NoWrite(held.row.a),
        },
        Write::GiveBack { slot } => match tx.get::<Slots>(&slot)? {
            Some(held) => {
                tx.delete::<Slots>(&slot)?;
                TxDecision::Commit(held.row.a)
            }
            None => TxDecision::NoWrite(NONE),
        },
        Write::Set { register } => {
            tx.put_blind::<Registers>(&register, &row(id, 0))?;
            TxDecision::Commit(id)
        }
        Write::Acquire { lease, ms } => {
            if let Some(held) = tx.get::<Leases>(&lease)? {
                TxDecision::NoWrite(held.row.a)
            } else {
                let expires_ms = tx.now().plus_ms(ms).0;
                put::<Leases>(tx, lease, Row { a: id, b: 0, expires_ms }, id)?
            }
        }
        Write::Join { group } => {
            let members = tx.all::<OfGroup>(&group)?;
            if members.len() >= QUOTA {
                TxDecision::NoWrite(members.len() as u64)
            } else {
                put::<Members>(tx, (group, id), row(0, 0), members.len() as u64 + 1)?
            }
        }
        Write::Leave { group } => match tx.all::<OfGroup>(&group)?.first().map(|found| found.key) {
            Some(key) => {
                tx.delete::<Members>(&key)?;
                TxDecision::Commit(key.1)
            }
            None => TxDecision::NoWrite(NONE),
        },
        Write::Create { name } => match tx.insert::<Users>(id, row(name, 0))? {
            Ok(()) => TxDecision::Commit(id),
            Err(_) => TxDecision::NoWrite(NONE),
        },
        Write::Remove { name } => match tx.find::<ByName>(&name)?.map(|found| found.key) {
            Some(user) => {
                tx.delete::<Users>(&user)?;
                TxDecision::Commit(user)
            }
            None => TxDecision::NoWrite(NONE),
        },
        Write::Revoke { client } => {
            tx.touch::<NotBefore>(&client);
            TxDecision::Commit(0)
        }
        Write::Suspend { client, active } => put::<Clients>(tx, client, row(u64::from(active), id), id)?,
    })
}

fn put<T: raft_store_core::Table<Row = Row>>(
    tx: &mut Tx<'_>,
    key: T::Key,
    row: Row,
    answer: u64,
) -> Result<TxDecision<u64>, Abort> {
    let _ = tx.put::<T>(key, row)?;
    Ok(TxDecision::Commit(answer))
}

/// Answers a read from a view.
pub(crate) fn question(view: &View<'_>, read: Read) -> Result<u64, Abort> {
    Ok(match read {
        Read::Code { code } => view.get::<Codes>(&code)?.map_or(NONE, |found| found.row.a),
        Read::Counter { counter } => view.get::<Counters>(&counter)?.map_or(0, |found| found.row.a),
        Read::Slot { slot } => view.get::<Slots>(&slot)?.map_or(NONE, |found| found.row.a),
        Read::Register { register } => view.get::<Registers>(&register)?.map_or(NONE, |found| found.row.a),
        Read::Lease { lease } => view.get::<Leases>(&lease)?.map_or(NONE, |found| found.row.a),
        Read::Group { group } => view.all::<OfGroup>(&group)?.len() as u64,
        Read::Name { name } => view.find::<ByName>(&name)?.map_or(NONE, |found| found.key),
        Read::Issue { client } => view.get::<Clients>(&client)?.map_or(1, |found| found.row.a),
        Read::Introspect { client, .. } => view.marker::<NotBefore>(&client)?.map_or(0, |at| at.0),
        Read::Receipt { of } => view.get::<Receipts>(&of)?.map_or(NONE, |found| found.revision.0),
    })
}

/// Reads every receipt: the operation's ID, revision, result and evaluation time.
pub(crate) async fn receipts(store: &Store, within: Duration) -> Result<Vec<(u64, Revision, u64, u64)>, StoreError> {
    let request = Request { id: String::new(), within };
    let done = store.view(&request, Freshness::Linearizable, |view| {
        let all = view.scan::<Receipts>(&(), None, usize::MAX)?;
        Ok(all.into_iter().map(|it| (it.key, it.revision, it.row.a, it.row.b)).collect::<Vec<_>>())
    });
    Ok(done.await?.answer)
}

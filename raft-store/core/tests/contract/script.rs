//! Transactions as data, so that the store and the sequential model can run the same one.

use proptest::prelude::*;
use raft_store_core::{AbortError, AuditChain, EncodedEvent, Read, StoredRecord, Tx};

use crate::tables::{
    Account, AccountKey, Accounts, AccountsWithAlias, ByAlias, ByEmail, InGroup, InRealm, LastUse, LastUses, NotBefore,
    REALM, key,
};

/// The fields of a new record. It expires `ttl` ms after the evaluation's `now_ms`.
#[derive(Clone, Debug)]
pub(crate) struct AccountDraft {
    pub(crate) email: u8,
    pub(crate) group: u8,
    pub(crate) aliases: Vec<u8>,
    pub(crate) balance: u8,
    pub(crate) ttl: Option<u8>,
}

#[derive(Clone, Debug)]
pub(crate) enum Command {
    Get(u8),
    FindEmail(u8),
    FindAlias(u8),
    AllInRealm,
    AllInGroup(u8),
    AllAliased,
    Marker(u8),
    LastUse(u8),
    Insert(u8, AccountDraft),
    Put(u8, AccountDraft),
    Delete(u8),
    /// Transfers money between two accounts if both exist, so the writes depend on the reads.
    Pay(u8, u8),
    /// Moves every member of a group to another group.
    Merge(u8, u8),
    /// Deletes the account with this email address.
    DeleteByEmail(u8),
    /// Inserts only while the group is empty: the classic phantom read.
    FirstOfGroup(u8, AccountDraft),
    Use(u8, u8),
    Touch(u8),
    Audit(u8),
}

pub(crate) type Script = Vec<Command>;

/// The result that a command observed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Observation {
    Account(Option<AccountRow>),
    Accounts(Vec<AccountRow>),
    /// `u64::MAX`: touched by this transaction.
    Marker(Option<u64>),
    LastUse(Option<(u64, u64)>),
    Write(Result<(), &'static str>),
    Deleted(bool),
    Nothing,
}

/// Key, fields and revision (`u64::MAX` for the transaction's own write).
pub(crate) type AccountRow = (AccountKey, Account, u64);

/// The operations that a script needs from the store or model it runs on.
pub(crate) trait ScriptTarget {
    fn now(&self) -> u64;
    fn get(&self, number: u8) -> Result<Option<AccountRow>, AbortError>;
    fn find_email(&self, email: &str) -> Result<Option<AccountRow>, AbortError>;
    fn find_alias(&self, alias: &str) -> Result<Option<AccountRow>, AbortError>;
    fn in_realm(&self) -> Result<Vec<AccountRow>, AbortError>;
    fn in_group(&self, group: u32) -> Result<Vec<AccountRow>, AbortError>;
    fn aliased(&self) -> Result<Vec<AccountRow>, AbortError>;
    fn marker(&self, number: u8) -> Result<Option<u64>, AbortError>;
    fn last_use(&self, number: u8) -> Result<Option<(u64, u64)>, AbortError>;
    fn insert(&mut self, number: u8, row: Account) -> Result<Result<(), &'static str>, AbortError>;
    fn put(&mut self, number: u8, row: Account) -> Result<Result<(), &'static str>, AbortError>;
    fn delete(&mut self, number: u8) -> Result<bool, AbortError>;
    fn record_use(&mut self, number: u8, used_at: u64) -> Result<(), AbortError>;
    fn touch(&mut self, number: u8);
    fn audit(&mut self, event: u8);
}

/// Returns a name with bytes that an encoding might get wrong.
fn name(number: u8) -> String {
    ["", "a", "a\0", "a\u{1}", "b"]
        .get(usize::from(number))
        .map_or_else(|| format!("n{number}"), |text| (*text).to_owned())
}

fn account(draft: &AccountDraft, now_ms: u64) -> Account {
    let mut aliases: Vec<String> = draft.aliases.iter().map(|alias| name(*alias)).collect();
    aliases.dedup();
    Account {
        email: name(draft.email),
        group: u32::from(draft.group),
        aliases,
        balance: u64::from(draft.balance),
        expires_ms: draft.ttl.map(|ttl| now_ms + u64::from(ttl)),
    }
}

pub(crate) fn run_script<S: ScriptTarget>(target: &mut S, script: &[Command]) -> Result<Vec<Observation>, AbortError> {
    script.iter().map(|command| run_command(target, command)).collect()
}

fn run_command<S: ScriptTarget>(target: &mut S, command: &Command) -> Result<Observation, AbortError> {
    let now_ms = target.now();
    Ok(match command {
        Command::Get(number) => Observation::Account(target.get(*number)?),
        Command::FindEmail(email) => Observation::Account(target.find_email(&name(*email))?),
        Command::FindAlias(alias) => Observation::Account(target.find_alias(&name(*alias))?),
        Command::AllInRealm => Observation::Accounts(target.in_realm()?),
        Command::AllInGroup(group) => Observation::Accounts(target.in_group(u32::from(*group))?),
        Command::AllAliased => Observation::Accounts(target.aliased()?),
        Command::Marker(number) => Observation::Marker(target.marker(*number)?),
        Command::LastUse(number) => Observation::LastUse(target.last_use(*number)?),
        Command::Insert(number, draft) => Observation::Write(target.insert(*number, account(draft, now_ms))?),
        Command::Put(number, draft) => Observation::Write(target.put(*number, account(draft, now_ms))?),
        Command::Delete(number) => Observation::Deleted(target.delete(*number)?),
        Command::Pay(from, to) => match (target.get(*from)?, target.get(*to)?) {
            (Some((_, mut payer, _)), Some((_, mut payee, _))) if from != to => {
                let amount = payer.balance.min(3);
                payer.balance -= amount;
                payee.balance += amount;
                let first = target.put(*from, payer)?;
                Observation::Write(first.and(target.put(*to, payee)?))
            }
            (payer, _) => Observation::Account(payer),
        },
        Command::Merge(from, to) => {
            let members = target.in_group(u32::from(*from))?;
            for ((_, number), mut row, _) in members.clone() {
                row.group = u32::from(*to);
                let _ = target.put(number, row)?;
            }
            Observation::Accounts(members)
        }
        Command::DeleteByEmail(email) => match target.find_email(&name(*email))? {
            Some(((_, number), ..)) => Observation::Deleted(target.delete(number)?),
            None => Observation::Deleted(false),
        },
        Command::FirstOfGroup(number, draft) => {
            if target.in_group(u32::from(draft.group))?.is_empty() {
                Observation::Write(target.insert(*number, account(draft, now_ms))?)
            } else {
                Observation::Nothing
            }
        }
        Command::Use(number, used_at) => {
            target.record_use(*number, u64::from(*used_at))?;
            Observation::Nothing
        }
        Command::Touch(number) => {
            target.touch(*number);
            Observation::Nothing
        }
        Command::Audit(event) => {
            target.audit(*event);
            Observation::Nothing
        }
    })
}

pub(crate) fn row(stored: StoredRecord<Accounts>) -> AccountRow {
    (stored.key, stored.row, stored.revision.0)
}

impl ScriptTarget for Tx<'_> {
    fn now(&self) -> u64 {
        Read::now(self).0
    }
    fn get(&self, number: u8) -> Result<Option<AccountRow>, AbortError> {
        Ok(<dyn Read>::get::<Accounts>(self, &key(number))?.map(row))
    }
    fn find_email(&self, email: &str) -> Result<Option<AccountRow>, AbortError> {
        Ok(self.find::<ByEmail>(&(REALM.to_owned(), email.to_owned()))?.map(row))
    }
    fn find_alias(&self, alias: &str) -> Result<Option<AccountRow>, AbortError> {
        Ok(self.find::<ByAlias>(&(REALM.to_owned(), alias.to_owned()))?.map(row))
    }
    fn in_realm(&self) -> Result<Vec<AccountRow>, AbortError> {
        Ok(self.all::<InRealm>(&(REALM.to_owned(),))?.into_iter().map(row).collect())
    }
    fn in_group(&self, group: u32) -> Result<Vec<AccountRow>, AbortError> {
        Ok(self.all::<InGroup>(&(REALM.to_owned(), group))?.into_iter().map(row).collect())
    }
    fn aliased(&self) -> Result<Vec<AccountRow>, AbortError> {
        Ok(self.all::<AccountsWithAlias>(&(REALM.to_owned(),))?.into_iter().map(row).collect())
    }
    fn marker(&self, number: u8) -> Result<Option<u64>, AbortError> {
        let revision = <dyn Read>::marker::<NotBefore>(self, &number)?;
        Ok(revision.map(|revision| revision.0))
    }
    fn last_use(&self, number: u8) -> Result<Option<(u64, u64)>, AbortError> {
        Ok(<dyn Read>::get::<LastUses>(self, &number)?.map(|stored| (stored.row.at, stored.revision.0)))
    }
    fn insert(&mut self, number: u8, row: Account) -> Result<Result<(), &'static str>, AbortError> {
        Ok(Tx::insert::<Accounts>(self, key(number), row)?.map_err(|taken| taken.index))
    }
    fn put(&mut self, number: u8, row: Account) -> Result<Result<(), &'static str>, AbortError> {
        Ok(Tx::put::<Accounts>(self, key(number), row)?.map_err(|taken| taken.index))
    }
    fn delete(&mut self, number: u8) -> Result<bool, AbortError> {
        Tx::delete::<Accounts>(self, &key(number))
    }
    fn record_use(&mut self, number: u8, used_at: u64) -> Result<(), AbortError> {
        self.put_blind::<LastUses>(&number, &LastUse { at: used_at })
    }
    fn touch(&mut self, number: u8) {
        Tx::touch::<NotBefore>(self, &number);
    }
    fn audit(&mut self, event: u8) {
        Tx::audit(self, &AuditChain::Realm(REALM.to_owned()), EncodedEvent(vec![event]));
    }
}

/// There are few names, so that scripts conflict with each other.
const NAMES: u8 = 5;
const GROUPS: u8 = 3;

fn draft() -> impl Strategy<Value = AccountDraft> {
    let ttl = prop_oneof![2 => Just(None), 1 => (0u8..60).prop_map(Some)];
    (0..NAMES, 0..GROUPS, prop::collection::vec(0..NAMES, 0..3), 0u8..9, ttl)
        .prop_map(|(email, group, aliases, balance, ttl)| AccountDraft { email, group, aliases, balance, ttl })
}

pub(crate) fn command() -> impl Strategy<Value = Command> {
    prop_oneof![
        (0..NAMES).prop_map(Command::Get),
        (0..NAMES).prop_map(Command::FindEmail),
        (0..NAMES).prop_map(Command::FindAlias),
        Just(Command::AllInRealm),
        (0..GROUPS).prop_map(Command::AllInGroup),
        Just(Command::AllAliased),
        (0..GROUPS).prop_map(Command::Marker),
        (0..GROUPS).prop_map(Command::LastUse),
        (0..NAMES, draft()).prop_map(|(number, draft)| Command::Insert(number, draft)),
        (0..NAMES, draft()).prop_map(|(number, draft)| Command::Put(number, draft)),
        (0..NAMES, draft()).prop_map(|(number, draft)| Command::FirstOfGroup(number, draft)),
        (0..NAMES).prop_map(Command::Delete),
        (0..NAMES, 0..NAMES).prop_map(|(from, to)| Command::Pay(from, to)),
        (0..GROUPS, 0..GROUPS).prop_map(|(from, to)| Command::Merge(from, to)),
        (0..NAMES).prop_map(Command::DeleteByEmail),
        (0..GROUPS, any::<u8>()).prop_map(|(number, used_at)| Command::Use(number, used_at)),
        (0..GROUPS).prop_map(Command::Touch),
        any::<u8>().prop_map(Command::Audit),
    ]
}

pub(crate) fn script() -> impl Strategy<Value = Script> {
    prop::collection::vec(command(), 1..5)
}

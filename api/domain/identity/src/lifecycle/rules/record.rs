//! What is stored of rules of use, beside their [`Terms`](super::Terms).

use raft_store_core::{Level, Table, TableId};

use crate::ids::RealmId;
use crate::tables;

/// What a realm's rules of use say. Empty means "not set"; address or text are always there.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UsageRule {
    /// The address where the rules stand.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The rules themselves, as plain text.
    #[prost(string, tag = "2")]
    pub text: String,
    /// What they are about, in a line.
    #[prost(string, tag = "3")]
    pub description: String,
    /// How many days before a signature ends its person is reminded, the most first.
    #[prost(uint32, repeated, tag = "4")]
    pub reminder_days: Vec<u32>,
    /// When the realm got its first rules, cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
}

/// Rules by realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UsageRules;

impl Table for UsageRules {
    type Key = RealmId;
    type Row = UsageRule;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::USAGE_RULES;
    const NAME: &'static str = "rules of use";
    // Nodes of 0.2 would let everybody go on without a signature.
    const SINCE: Level = Level::PEOPLE;
}

/// How far the reminders of a realm are. Each moment at which somebody is to be reminded lies in one run alone, so that nobody is
/// reminded twice.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Reminded {
    /// Everybody was told what was due up to here, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub through_ms: u64,
    /// Up to where the present run tells people; zero: there is none.
    #[prost(uint64, tag = "2")]
    pub to_ms: u64,
    /// The last person that the present run has looked at; empty: none yet.
    #[prost(bytes = "vec", tag = "3")]
    pub after: Vec<u8>,
}

/// See [`Reminded`], by realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RuleReminders;

impl Table for RuleReminders {
    type Key = RealmId;
    type Row = Reminded;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::RULE_REMINDERS;
    const NAME: &'static str = "reminders of rules";
    const SINCE: Level = Level::PEOPLE;
}

//! A realm's configuration as files have it: sections of items with fields. A node's https listener has these operations too.

use std::collections::BTreeMap;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::Secret;
use crate::endpoint::endpoints;

/// Items that one request may have.
pub const MAX_ITEMS: usize = 100;
/// The largest body of [`SIMULATE`], which needs a whole change in one request.
pub const MAX_SIMULATION_BYTES: usize = 8 << 20;
/// The time after which a node abandons a simulation. Its listeners close a connection that has no response after 60 s.
pub const SIMULATION_TIMEOUT: Duration = Duration::from_secs(40);
/// The status of the response to a simulation that was abandoned.
pub const SIMULATION_TIMEOUT_STATUS: u16 = 422;
/// The one field of a section that is a list.
pub const LIST: &str = "list";
/// The field with the full name that a group has before the files are applied.
pub const RENAMED_FROM: &str = "renamed_from";

/// Values by name.
pub type Fields = Map<String, Value>;

/// A part of the configuration. Each may name what those before it have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ConfigurationSection")]
#[expect(missing_docs, reason = "docs/configuration-as-code.md describes each")]
pub enum Section {
    Realm,
    Groups,
    Scopes,
    Settings,
    IdentityManagers,
    Clients,
    Roles,
    ApplicationPolicies,
    ScopePolicies,
    ExchangePolicies,
    RulesOfUse,
}

/// How a section is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// Items by name.
    Named,
    /// The fields of one item, whose name is empty.
    Single,
    /// The field [`LIST`] of one item, whose name is empty. Its entries have no names, and change together.
    List,
}

impl Section {
    /// Each with its name in files, and its form.
    pub const ALL: [(Self, &'static str, Form); 11] = [
        (Self::Realm, "realm", Form::Single),
        (Self::Groups, "groups", Form::Named),
        (Self::Scopes, "scopes", Form::Named),
        (Self::Settings, "settings", Form::Single),
        (Self::IdentityManagers, "identity_managers", Form::Named),
        (Self::Clients, "clients", Form::Named),
        (Self::Roles, "roles", Form::Named),
        (Self::ApplicationPolicies, "application_policies", Form::Named),
        (Self::ScopePolicies, "scope_policies", Form::List),
        (Self::ExchangePolicies, "exchange_policies", Form::List),
        (Self::RulesOfUse, "rules_of_use", Form::Single),
    ];

    /// Its name in files.
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(known, ..)| *known == self).map_or("", |(_, name, _)| name)
    }

    /// Its form.
    #[must_use]
    pub fn form(self) -> Form {
        Self::ALL.iter().find(|(known, ..)| *known == self).map_or(Form::Named, |(.., form)| *form)
    }

    /// The one of that name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.iter().find(|(_, known, _)| *known == name).map(|(section, ..)| *section)
    }
}

/// Some items of a section, without secrets.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConfigurationPage")]
pub struct Page {
    /// By name.
    pub items: BTreeMap<String, Fields>,
    /// For `after`; null on the last page.
    pub next: Option<String>,
    /// The number of the realm's last audit event.
    pub position: u64,
}

/// An item as files want it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "WantedItem")]
pub struct Wanted {
    /// Where it belongs.
    pub section: Section,
    /// Its name.
    pub name: String,
    /// Null: it is to be deleted.
    pub fields: Option<Fields>,
    /// Fields that can't be read back. One is written only if the stored one differs.
    #[serde(default)]
    pub secrets: BTreeMap<String, Secret>,
    /// For `apply`: `seen` of its step. Without it the item is only noted as applied, and refused if it would change.
    #[serde(default)]
    pub seen: Option<String>,
}

/// Items to be planned or applied.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "WantedItems")]
pub struct Items {
    /// At most 100, except for a simulation.
    pub items: Vec<Wanted>,
    /// The position at which the files were exported. What was changed after it and never applied counts as changed by hand.
    #[serde(default)]
    pub exported_at: Option<u64>,
}

/// What a step does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "PlanAction")]
pub enum Action {
    /// Makes the item.
    Create,
    /// Changes it.
    Update,
    /// Deletes it.
    Delete,
    /// Nothing: what differs is the operators' alone.
    Compare,
}

/// A field that differs, or an entry of a list that comes or goes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PlanDifference")]
pub struct Difference {
    /// Its name.
    pub field: String,
    /// What is stored; null: nothing.
    pub from: Value,
    /// What the files say; null: nothing.
    pub to: Value,
}

/// Why an item was, or would be, refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PlanRefusal")]
pub struct Refusal {
    /// In words.
    pub detail: String,
    /// Whether another step may remove the cause.
    pub may_pass: bool,
}

/// An item that differs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PlanStep")]
pub struct Step {
    /// Where it belongs.
    pub section: Section,
    /// Its name.
    pub name: String,
    /// What is done.
    pub action: Action,
    /// What changes.
    pub changes: Vec<Difference>,
    /// The names of the secrets that change.
    pub secrets: Vec<String>,
    /// What differs, and is the operators' alone.
    pub compared: Vec<Difference>,
    /// How many things it deletes.
    pub deletions: usize,
    /// The access that users lose, and the other items that are removed with it.
    #[serde(default)]
    pub effects: Vec<String>,
    /// Whether it would undo a change by hand.
    pub by_hand: bool,
    /// Whether the item was ever applied from files.
    pub applied: bool,
    /// Who changed it last by hand, and when in ms since 1970, if the recent audit events say so.
    pub author: Option<(String, u64)>,
    /// Why it would be refused now.
    pub refusal: Option<Refusal>,
    /// Stands for the item as it is stored.
    pub seen: String,
}

/// The steps for some items.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConfigurationPlan")]
pub struct Plan {
    /// One for each item that differs, in their order.
    pub steps: Vec<Step>,
    /// Defects of stored items, which do not prevent applying the files.
    #[serde(default)]
    pub warnings: Vec<String>,
}

/// What became of some items.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConfigurationApplied")]
pub struct Applied {
    /// One for each item; null: it is as it was wanted.
    pub refusals: Vec<Option<Refusal>>,
}

endpoints! {
    /// Reads a section of a realm's configuration
    EXPORT: Get "/v1/realms/{realm}/configuration/sections/{section}" {"after"};
    /// Says what applying items would change, and writes nothing
    PLAN: Post "/v1/realms/{realm}/configuration/plan" [Required Items];
    /// Plans items in sequence, each on the result of the earlier ones, and writes nothing. Every refusal is final
    SIMULATE: Post "/v1/realms/{realm}/configuration/simulate" [Required Items];
    /// Applies items, each whole or not at all. Sending them again does no harm
    APPLY: Post "/v1/realms/{realm}/configuration/apply" [Required Items];
}

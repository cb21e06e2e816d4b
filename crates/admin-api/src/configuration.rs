//! Configuration as code: a realm's configuration as sections of items with fields. These operations are also served on
//! a node's HTTPS listener.

use std::collections::BTreeMap;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::Secret;
use crate::endpoint::endpoints;

/// The maximum number of items in one request.
pub const MAX_ITEMS: usize = 100;
/// The maximum body size of [`SIMULATE`], which needs the whole change in one request.
pub const MAX_SIMULATION_BYTES: usize = 8 << 20;
/// The time after which a node abandons a simulation. Its listeners close a connection that has no response after 60 s.
pub const SIMULATION_TIMEOUT: Duration = Duration::from_secs(40);
/// The HTTP status of the response to an abandoned simulation.
pub const SIMULATION_TIMEOUT_STATUS: u16 = 422;
/// The name of the only field of a section that is a list.
pub const LIST: &str = "list";
/// The field that holds a group's full name from before the files are applied.
pub const RENAMED_FROM: &str = "renamed_from";

/// The field values of an item, by field name.
pub type Fields = Map<String, Value>;

/// A section of the configuration. A section may refer to items of the sections before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ConfigurationSection")]
#[expect(missing_docs, reason = "each variant is described in docs/configuration-as-code.md")]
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

/// The layout of a section in configuration files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// Items keyed by name.
    Named,
    /// The fields of a single item, whose name is empty.
    Single,
    /// The [`LIST`] field of a single item, whose name is empty. Its entries are unnamed and change together.
    List,
}

impl Section {
    /// All sections, each with its name in files and its format.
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

    /// Returns the section's name in files.
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(known, ..)| *known == self).map_or("", |(_, name, _)| name)
    }

    /// Returns the section's format.
    #[must_use]
    pub fn form(self) -> Form {
        Self::ALL.iter().find(|(known, ..)| *known == self).map_or(Form::Named, |(.., form)| *form)
    }

    /// Returns the section with the given name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.iter().find(|(_, known, _)| *known == name).map(|(section, ..)| *section)
    }
}

/// A page of a section's items, without secrets.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConfigurationPage")]
pub struct Page {
    /// The items, by name.
    pub items: BTreeMap<String, Fields>,
    /// The value of `after` for the next page. Null on the last page.
    pub next: Option<String>,
    /// The sequence number of the realm's latest audit event.
    pub position: u64,
}

/// The desired state of an item, as the files define it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "WantedItem")]
pub struct Wanted {
    /// The item's section.
    pub section: Section,
    /// The item's name.
    pub name: String,
    /// The item's fields. Null deletes the item.
    pub fields: Option<Fields>,
    /// Fields that cannot be read back. Each is written only if it differs from the stored value.
    #[serde(default)]
    pub secrets: BTreeMap<String, Secret>,
    /// For `apply`: the `seen` value of the item's plan step. Without it, the item is only marked as applied, and is
    /// rejected if it would change.
    #[serde(default)]
    pub seen: Option<String>,
}

/// The items to plan or apply.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "WantedItems")]
pub struct Items {
    /// The items: at most 100, except in a simulation.
    pub items: Vec<Wanted>,
    /// The audit log position at which the files were exported. A later change that was never applied from files is
    /// treated as a manual change.
    #[serde(default)]
    pub exported_at: Option<u64>,
}

/// The action of a plan step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "PlanAction")]
pub enum Action {
    /// Creates the item.
    Create,
    /// Updates the item.
    Update,
    /// Deletes the item.
    Delete,
    /// Changes nothing: the fields that differ can be changed only by operators.
    Compare,
}

/// A field that differs, or a list entry that is added or removed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PlanDifference")]
pub struct Difference {
    /// The field's name.
    pub field: String,
    /// The stored value. Null if there is none.
    pub from: Value,
    /// The value in the files. Null if there is none.
    pub to: Value,
}

/// The reason why an item was, or would be, rejected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PlanRefusal")]
pub struct Refusal {
    /// A human-readable explanation.
    pub detail: String,
    /// Whether another step may resolve the cause.
    pub may_pass: bool,
}

/// A plan step: an item whose stored state differs from the files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PlanStep")]
pub struct Step {
    /// The item's section.
    pub section: Section,
    /// The item's name.
    pub name: String,
    /// The action to take.
    pub action: Action,
    /// The fields that change.
    pub changes: Vec<Difference>,
    /// The names of the secrets that change.
    pub secrets: Vec<String>,
    /// The fields that differ but can be changed only by operators.
    pub compared: Vec<Difference>,
    /// The number of objects that the step deletes.
    pub deletions: usize,
    /// The access that users lose, and the other items that are removed with this item.
    #[serde(default)]
    pub effects: Vec<String>,
    /// Whether the step would undo a manual change.
    pub by_hand: bool,
    /// Whether the item has ever been applied from files.
    pub applied: bool,
    /// The author and time (ms since the Unix epoch) of the last manual change, if recent audit events record it.
    pub author: Option<(String, u64)>,
    /// The reason why the step would currently be rejected.
    pub refusal: Option<Refusal>,
    /// A fingerprint of the item's stored state.
    pub seen: String,
}

/// The plan for a set of items.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConfigurationPlan")]
pub struct Plan {
    /// One step for each item that differs, in the order of the items.
    pub steps: Vec<Step>,
    /// Problems with stored items that do not prevent applying the files.
    #[serde(default)]
    pub warnings: Vec<String>,
}

/// The result of applying a set of items.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConfigurationApplied")]
pub struct Applied {
    /// One entry per item: the reason for its rejection, or null if the item is in the desired state.
    pub refusals: Vec<Option<Refusal>>,
}

endpoints! {
    /// Export a section of a realm's configuration
    EXPORT: Get "/v1/realms/{realm}/configuration/sections/{section}" {"after"};
    /// Show what applying the items would change, without writing anything
    PLAN: Post "/v1/realms/{realm}/configuration/plan" [Required Items];
    /// Plan items in sequence, each on the result of the earlier ones, without writing. Every rejection is final
    SIMULATE: Post "/v1/realms/{realm}/configuration/simulate" [Required Items];
    /// Apply items, each one atomically. Repeating the request is safe
    APPLY: Post "/v1/realms/{realm}/configuration/apply" [Required Items];
}

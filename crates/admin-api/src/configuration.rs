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
pub type ItemFields = Map<String, Value>;

/// A section of the configuration. A section may refer to items of the sections before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ConfigurationSection")]
#[expect(missing_docs, reason = "each variant is described in docs/administer/configuration-as-code.md")]
pub enum ConfigSection {
    Realm,
    Groups,
    Scopes,
    Settings,
    #[serde(rename = "identity_managers")]
    IdentitySources,
    WorkloadIssuers,
    Clients,
    Roles,
    ClientClaims,
    ScopeClaims,
    SignInRules,
    ClientSignInRules,
    Hooks,
    ApplicationPolicies,
    ScopePolicies,
    ExchangePolicies,
    #[serde(rename = "rules_of_use")]
    Aup,
}

/// The layout of a section in configuration files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SectionFormat {
    /// Items keyed by name.
    Named,
    /// The section has one unnamed item, and the file lists that item's fields directly.
    Single,
    /// The section has one unnamed item, and the file holds that item's [`LIST`] field. The list's entries are unnamed
    /// and change together.
    List,
}

impl ConfigSection {
    /// All sections, each with its name in files and its format.
    pub const ALL: [(Self, &'static str, SectionFormat); 17] = [
        (Self::Realm, "realm", SectionFormat::Single),
        (Self::Groups, "groups", SectionFormat::Named),
        (Self::Scopes, "scopes", SectionFormat::Named),
        (Self::Settings, "settings", SectionFormat::Single),
        (Self::IdentitySources, "identity_managers", SectionFormat::Named),
        (Self::WorkloadIssuers, "workload_issuers", SectionFormat::Named),
        (Self::Clients, "clients", SectionFormat::Named),
        (Self::Roles, "roles", SectionFormat::Named),
        (Self::ClientClaims, "client_claims", SectionFormat::Named),
        (Self::ScopeClaims, "scope_claims", SectionFormat::Named),
        (Self::SignInRules, "sign_in_rules", SectionFormat::Single),
        (Self::ClientSignInRules, "client_sign_in_rules", SectionFormat::Named),
        (Self::Hooks, "hooks", SectionFormat::Named),
        (Self::ApplicationPolicies, "application_policies", SectionFormat::Named),
        (Self::ScopePolicies, "scope_policies", SectionFormat::List),
        (Self::ExchangePolicies, "exchange_policies", SectionFormat::List),
        (Self::Aup, "rules_of_use", SectionFormat::Single),
    ];

    /// Returns the section's name in files.
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(candidate, ..)| *candidate == self).map_or("", |(_, name, _)| name)
    }

    /// Returns the section's format.
    #[must_use]
    pub fn format(self) -> SectionFormat {
        Self::ALL.iter().find(|(candidate, ..)| *candidate == self).map_or(SectionFormat::Named, |(.., form)| *form)
    }

    /// Whether the section's items can have secrets.
    #[must_use]
    pub const fn has_secrets(self) -> bool {
        matches!(self, Self::Clients | Self::IdentitySources | Self::Hooks)
    }

    /// Returns the section with the given name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().find(|(_, candidate, _)| *candidate == name).map(|(section, ..)| *section)
    }
}

/// A page of a section's items, without secrets.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConfigurationPage")]
pub struct ConfigSectionPage {
    /// The items, by name.
    pub items: BTreeMap<String, ItemFields>,
    /// The value of `after` for the next page. Null on the last page.
    pub next: Option<String>,
    /// The sequence number of the realm's latest audit event.
    pub position: u64,
}

/// The desired state of an item, as the files define it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "WantedItem")]
pub struct DesiredItem {
    /// The item's section.
    pub section: ConfigSection,
    /// The item's name.
    pub name: String,
    /// The item's fields. Null deletes the item.
    pub fields: Option<ItemFields>,
    /// Fields that cannot be read back. Each is written only if it differs from the stored value.
    #[serde(default)]
    pub secrets: BTreeMap<String, Secret>,
    /// For `apply`: the `seen` value of the item's plan step. Without it, the item is only marked as applied, and is
    /// rejected if it would change.
    #[serde(rename = "seen", default)]
    pub fingerprint: Option<String>,
}

/// The items to plan or apply.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "WantedItems")]
pub struct ConfigItemsRequest {
    /// The items: at most 100, except in a simulation.
    pub items: Vec<DesiredItem>,
    /// The audit log position at which the files were exported. A later change that was never applied from files is
    /// treated as a manual change.
    #[serde(rename = "exported_at", default)]
    pub export_position: Option<u64>,
}

/// The action of a plan step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "PlanAction")]
pub enum PlanAction {
    /// Creates the item.
    Create,
    /// Updates the item.
    Update,
    /// Deletes the item.
    Delete,
    /// Changes nothing: the fields that differ can be changed only by operators.
    #[serde(rename = "compare")]
    OperatorOnly,
}

/// A field that differs, or a list entry that is added or removed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PlanDifference")]
pub struct FieldDifference {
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
pub struct PlanRejection {
    /// A human-readable explanation.
    pub detail: String,
    /// Whether another step may resolve the cause.
    #[serde(rename = "may_pass")]
    pub retryable: bool,
}

/// A plan step: an item whose stored state differs from the files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PlanStep")]
pub struct PlanStep {
    /// The item's section.
    pub section: ConfigSection,
    /// The item's name.
    pub name: String,
    /// The action to take.
    pub action: PlanAction,
    /// The fields that change.
    pub changes: Vec<FieldDifference>,
    /// The names of the secrets that change.
    pub secrets: Vec<String>,
    /// The fields that differ but can be changed only by operators.
    #[serde(rename = "compared")]
    pub operator_only_changes: Vec<FieldDifference>,
    /// The number of objects that the step deletes.
    pub deletions: usize,
    /// The access that users lose, and the other items that are removed with this item.
    #[serde(default)]
    pub effects: Vec<String>,
    /// Whether the step would undo a manual change.
    #[serde(rename = "by_hand")]
    pub reverts_manual_change: bool,
    /// Whether the item has ever been applied from files.
    pub applied: bool,
    /// The author and time (ms since the Unix epoch) of the last manual change, if recent audit events record it.
    #[serde(rename = "author")]
    pub last_manual_change: Option<(String, u64)>,
    /// The reason why the step would currently be rejected.
    #[serde(rename = "refusal")]
    pub rejection: Option<PlanRejection>,
    /// A fingerprint of the item's stored state.
    #[serde(rename = "seen")]
    pub fingerprint: String,
}

/// The plan for a set of items.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConfigurationPlan")]
pub struct ConfigPlan {
    /// One step for each item that differs, in the order of the items.
    pub steps: Vec<PlanStep>,
    /// Problems with stored items that do not prevent applying the files.
    #[serde(default)]
    pub warnings: Vec<String>,
}

/// The result of applying a set of items.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConfigurationApplied")]
pub struct ApplyConfigResponse {
    /// One entry per item: the reason for its rejection, or null if the item is in the desired state.
    #[serde(rename = "refusals")]
    pub rejections: Vec<Option<PlanRejection>>,
}

endpoints! {
    /// Export a section of a realm's configuration
    EXPORT: Get "/v1/realms/{realm}/configuration/sections/{section}" {"after"};
    /// Show what applying the items would change, without writing anything
    PLAN: Post "/v1/realms/{realm}/configuration/plan" [Required ConfigItemsRequest];
    /// Plan items in sequence, each on the result of the earlier ones, without writing. Every rejection is final
    SIMULATE: Post "/v1/realms/{realm}/configuration/simulate" [Required ConfigItemsRequest];
    /// Apply items, each one atomically. Repeating the request is safe
    APPLY: Post "/v1/realms/{realm}/configuration/apply" [Required ConfigItemsRequest];
}

//! Finds the author of an item's last change in the audit chain.

use std::time::Duration;

use raft_store_core::{Read, View};
use serde_json::Value;
use woad_admin_api::configuration::{ConfigSection, FieldDifference, SectionFormat};
use woad_http::{Problem, run_in_steps};
use woad_identity::access::{self, Permission, ReadAccess};
use woad_identity::authentication::sign_in_rule;
use woad_identity::events::audit::{AuditEventBody, AuditFilter};
use woad_identity::{GroupId, UserId};

use super::item::{ConfigContext, ConfigResult};

/// Maximum number of events to scan. Most events are sign-ins.
const MAX_EVENTS: u64 = 100_000;
const EVENTS_PER_STEP: usize = 500;
pub(super) const MAX_SEARCH_DURATION: Duration = Duration::from_secs(10);

/// The audit event that last changed an item.
pub(super) struct LastChange {
    pub(super) event_number: u64,
    pub(super) actor: String,
    pub(super) at_ms: u64,
}

/// An item whose last change is being searched for.
pub(super) struct AuthorLookup {
    pub(super) section: ConfigSection,
    pub(super) audit_object: String,
    /// The differences between the stored item and the files.
    pub(super) changes: Vec<FieldDifference>,
    /// The last change, once found.
    pub(super) last_change: Option<LastChange>,
}

impl AuthorLookup {
    /// Returns whether the item is below a renamed group, or contains the group's new name where the files do not. Such
    /// an item has no audit event of its own.
    fn is_changed_by_rename(&self, access: ReadAccess<'_, impl Read>, group: &str) -> ConfigResult<bool> {
        let is_within =
            |name: &str| name.trim().strip_prefix(group).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        if let (ConfigSection::Groups, Ok(id)) = (self.section, GroupId::parse(&self.audit_object)) {
            return Ok(access.full_name(id)?.is_some_and(|name| is_within(&name)));
        }
        let has_name = |value: &Value| value.to_string().split(['"', '\\', ',', '=']).any(is_within);
        Ok(self.changes.iter().any(|change| has_name(&change.from) && !has_name(&change.to)))
    }

    fn is_changed_by(&self, body: &AuditEventBody<'_>) -> bool {
        let Some((kind, verb)) = body.event_name.split_once('.') else { return false };
        let section_kind = match self.section {
            ConfigSection::Roles if matches!(verb, "grant_app_role" | "withdraw_app_role") => {
                return kind == "group" && body.changes.get("role").is_some_and(|role| *role == self.audit_object);
            }
            ConfigSection::Realm | ConfigSection::Settings => "realm",
            ConfigSection::Groups => "group",
            ConfigSection::Scopes => "scope",
            ConfigSection::IdentitySources => "idm",
            ConfigSection::Clients => "client",
            ConfigSection::Roles => "app_role",
            ConfigSection::ClientClaims | ConfigSection::ScopeClaims => "claim",
            ConfigSection::WorkloadIssuers => "workload_issuer",
            ConfigSection::SignInRules if body.object != sign_in_rule::format_audit_object(None) => return false,
            ConfigSection::SignInRules | ConfigSection::ClientSignInRules => "sign_in_rules",
            ConfigSection::Hooks => "hook",
            ConfigSection::ApplicationPolicies => "policy_set",
            ConfigSection::ScopePolicies => "scope_policy",
            ConfigSection::ExchangePolicies => "exchange_policy",
            ConfigSection::Aup => "rules",
        };
        let change_verbs =
            ["create", "update", "delete", "move", "enable", "disable", "rotate_secret", "define", "save"];
        kind == section_kind
            && change_verbs.contains(&verb)
            && (self.section.format() != SectionFormat::Named || body.object == self.audit_object)
    }
}

/// Returns the current name of the group that an event renamed or moved.
fn find_renamed_group(access: ReadAccess<'_, impl Read>, event: &AuditEventBody<'_>) -> ConfigResult<Option<String>> {
    let is_rename =
        event.event_name == "group.move" || (event.event_name == "group.update" && event.changes.get("name").is_some());
    Ok(GroupId::parse(&event.object).ok().filter(|_| is_rename).map_or(Ok(None), |id| access.full_name(id))?)
}

fn format_author(access: ReadAccess<'_, impl Read>, body: &AuditEventBody<'_>) -> ConfigResult<String> {
    let user = UserId::parse(&body.actor.id).ok().filter(|_| body.actor.kind == "user");
    let name = user.map(|id| access.user(id)).transpose()?.flatten().map(|user| user.row.user_name);
    Ok(format!("{} {}", body.actor.kind, name.as_deref().unwrap_or(&body.actor.id)).trim_end().to_owned())
}

/// Searches backwards from the newest event, at most to the position `since`. Returns the position after which all
/// events were searched.
pub(super) async fn find(context: &ConfigContext, lookups: &mut [AuthorLookup], since: u64) -> Result<u64, Problem> {
    let mut before = None;
    let mut scanned = 0;
    let mut unsearched = 0;
    if lookups.is_empty() {
        return Ok(unsearched);
    }
    let search_page = |view: &View<'_>| {
        let access = access::authorize_read(view, &context.realm, &context.caller, Permission::ReadAudit)?;
        let page = access.audit_events(&AuditFilter { before, limit: EVENTS_PER_STEP, ..AuditFilter::default() })?;
        for event in &page.events {
            let Ok(body) = serde_json::from_slice::<AuditEventBody<'_>>(&event.body) else { continue };
            let renamed = find_renamed_group(access, &body)?;
            for lookup in lookups.iter_mut().filter(|lookup| lookup.last_change.is_none()) {
                if lookup.is_changed_by(&body)
                    || renamed.as_ref().map_or(Ok(false), |name| lookup.is_changed_by_rename(access, name))?
                {
                    lookup.last_change = Some(LastChange {
                        event_number: event.number,
                        actor: format_author(access, &body)?,
                        at_ms: event.timestamp.0,
                    });
                }
            }
        }
        before = page.next;
        scanned += EVENTS_PER_STEP as u64;
        // Archived and pruned events are not searched.
        unsearched = before.map_or(view.audit_base(context.realm.as_str())?.head.count, |next| next.saturating_sub(1));
        let is_complete = unsearched <= since || lookups.iter().all(|lookup| lookup.last_change.is_some());
        Ok(!is_complete && before.is_some() && scanned < MAX_EVENTS)
    };
    run_in_steps::<Problem>(&context.services.store, &context.renewed_request(), MAX_SEARCH_DURATION, search_page)
        .await?;
    Ok(unsearched)
}

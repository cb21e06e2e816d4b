//! Estimates the emails that a realm's background jobs send because of an import.
//!
//! A dry run writes nothing that the jobs could examine, so this repeats their main conditions, and gives
//! an upper bound. The integration test `emails` compares it with what the jobs send.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use serde_json::Value;
use woad_admin_api::import::{
    ACCOUNT_NOTICE_MS, ImportRecord, ImportRecordKind, ImportedUser, MAX_APPROVERS_PER_GROUP, MEMBERSHIP_NOTICE_MS,
};
use woad_admin_api::{aup, role, user};

use crate::admin::{AdminClient, ApiCall, Paginator};
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{array_field, format_cell};
use crate::units::DAY_MS;

const APPROVER_ROLES: [&str; 3] = ["administrator", "people-administrator", "manager"];

/// The number of emails with one subject.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(crate) struct EmailCount {
    subject: &'static str,
    count: usize,
}

/// The reminder schedule of an imported acceptable use policy. Times are in ms.
struct AupSchedule {
    since_ms: u64,
    /// The age of a signature at which its first reminder is due, if signatures expire.
    reminder_age_ms: Option<u64>,
}

/// The emails that follow from the records that are new to the realm.
#[derive(Default)]
pub(crate) struct EmailForecast {
    now_ms: u64,
    has_email_language: bool,
    has_grace_period: bool,
    removes_accounts: bool,
    aup: Option<AupSchedule>,
    aup_reminders: usize,
    account_notices: usize,
    /// The number of memberships that expire soon, by the key of their group.
    expiring_memberships: BTreeMap<String, usize>,
    /// The keys of the administrators and group managers.
    approvers: BTreeSet<String>,
    /// The number of approvers that the realm had before the import.
    existing_approvers: usize,
    /// The creation times of the active users with an email address that the realm had, if it had no policy.
    existing_users_created_ms: Vec<u64>,
    pending_requests: usize,
}

impl EmailForecast {
    /// Starts a forecast for a realm with these settings.
    pub(crate) fn new(settings: &Value, now_ms: u64) -> Self {
        let is_nonzero = |name| settings.get(name).and_then(Value::as_u64).is_some_and(|days| days != 0);
        Self {
            now_ms,
            has_email_language: settings
                .get("mail_language")
                .and_then(Value::as_str)
                .is_some_and(|tag| !tag.is_empty()),
            has_grace_period: is_nonzero("end_grace_days"),
            removes_accounts: is_nonzero("removal_days"),
            ..Self::default()
        }
    }

    /// Loads the realm's approvers and, if the import brings the realm's first acceptable use policy, its users.
    pub(crate) async fn load_existing(
        &mut self,
        admin: &AdminClient,
        realm: &str,
        imports_aup: bool,
    ) -> Result<(), CliError> {
        let roles = match admin.call_with_retries(|| ApiCall::new(&role::LIST, &[realm])).await {
            // The realm has too many role assignments to list, which must not prevent the import.
            Err(CliError::Rejected { .. }) => {
                print_note("the email estimate omits the realm's existing approvers, because they cannot be listed");
                Value::Null
            }
            roles => roles?,
        };
        let approving = array_field(&roles, "roles")
            .iter()
            .filter(|entry| APPROVER_ROLES.contains(&format_cell(entry, "role").as_str()));
        let holders: BTreeSet<_> =
            approving.map(|entry| (format_cell(entry, "user"), format_cell(entry, "group"))).collect();
        self.existing_approvers =
            holders.iter().map(|(user, _)| if user.is_empty() { MAX_APPROVERS_PER_GROUP } else { 1 }).sum();
        if !imports_aup || !self.has_email_language {
            return Ok(());
        }
        match admin.call_with_retries(|| ApiCall::new(&aup::SHOW, &[realm])).await {
            Err(CliError::Rejected { status: 404, .. }) => {}
            existing => return existing.map(drop),
        }
        let mut pages = Paginator::new(admin, "users", || ApiCall::new(&user::LIST, &[realm])).with_retries();
        while let Some(page) = pages.next_page().await? {
            let reachable = page
                .iter()
                .filter(|user| format_cell(user, "status") == "active" && !array_field(user, "emails").is_empty());
            self.existing_users_created_ms.extend(reachable.filter_map(|user| user.get("created_ms")?.as_u64()));
        }
        Ok(())
    }

    fn add_user(&mut self, user: &ImportedUser) {
        if user.fields.emails.as_ref().is_none_or(Vec::is_empty) {
            return;
        }
        let is_active = user.fields.active != Some(false);
        let end_ms = user.fields.end_time_ms.filter(|end_ms| *end_ms != 0).unwrap_or(u64::MAX);
        let has_expired = end_ms <= self.now_ms;
        let is_announced = is_active && end_ms <= self.now_ms + ACCOUNT_NOTICE_MS;
        let is_notified =
            if self.removes_accounts { is_announced || has_expired } else { is_announced && self.has_grace_period };
        self.account_notices += usize::from(is_notified);
        let can_sign_in = is_active && (!has_expired || self.has_grace_period);
        let is_reminded = self.aup.as_ref().is_some_and(|aup| {
            if user.signed_ms < aup.since_ms {
                // Users who joined later were shown the policy when they joined.
                (1..=aup.since_ms).contains(&user.created_ms)
            } else {
                aup.reminder_age_ms.is_some_and(|age_ms| user.signed_ms.saturating_add(age_ms) <= self.now_ms)
            }
        });
        self.aup_reminders += usize::from(is_reminded && can_sign_in && user.fields.service_account != Some(true));
    }

    /// Adds a record that was imported, or would be. The acceptable use policy must come before the users.
    pub(super) fn add(&mut self, record: &ImportRecord) {
        match &record.content {
            ImportRecordKind::Aup { rules, since_ms } if self.has_email_language => {
                let notice_days = rules.reminder_days.iter().flatten().max().copied().unwrap_or(1);
                let validity_days = rules.validity_days.filter(|days| *days != 0);
                let reminder_age_ms = validity_days.map(|days| u64::from(days.saturating_sub(notice_days)) * DAY_MS);
                let since_ms = (*since_ms).clamp(1, self.now_ms.max(1));
                self.aup_reminders +=
                    self.existing_users_created_ms.iter().filter(|created_ms| **created_ms <= since_ms).count();
                self.aup = Some(AupSchedule { since_ms, reminder_age_ms });
            }
            ImportRecordKind::User(user) => self.add_user(user),
            ImportRecordKind::Membership { group, expires_ms, .. }
                if self.has_email_language
                    && (self.now_ms..=self.now_ms + MEMBERSHIP_NOTICE_MS).contains(expires_ms) =>
            {
                *self.expiring_memberships.entry(group.clone()).or_default() += 1;
            }
            ImportRecordKind::Administrator { user } | ImportRecordKind::Manager { user, .. } => {
                self.approvers.insert(user.clone());
            }
            ImportRecordKind::Application(_) => self.pending_requests += 1,
            ImportRecordKind::GroupRequest { .. } => self.pending_requests += usize::from(self.has_email_language),
            _ => {}
        }
    }

    /// Returns the counts that are not zero. At least one approver is counted, who may be the realm's shared mailbox.
    pub(crate) fn to_counts(&self) -> Vec<EmailCount> {
        let approvers = self.approvers.len() + self.existing_approvers.max(1);
        let counts = [
            ("acceptable use policy", self.aup_reminders),
            ("expiring or expired accounts", self.account_notices),
            ("expiring memberships", self.expiring_memberships.values().map(|members| members + approvers).sum()),
            ("pending requests", if self.pending_requests == 0 { 0 } else { approvers }),
        ];
        counts
            .into_iter()
            .filter(|(_, count)| *count != 0)
            .map(|(subject, count)| EmailCount { subject, count })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn aup_reminders_go_to_active_users_whose_signature_is_outdated_or_expires_soon() {
        let day = |number: u64| number * DAY_MS;
        let user = |created: u64, signed: u64, active: bool| {
            let fields = json!({ "active": active, "emails": [{ "value": "kai@lab.example" }] });
            json!({ "person": { "fields": fields, "created_ms": day(created), "signed_ms": day(signed) } })
        };
        let aup =
            json!({ "rules": { "rules": { "validity_days": 365, "reminder_days": [30, 7] }, "since_ms": day(100) } });
        let records =
            [aup, user(1, 50, true), user(1, 160, true), user(1, 170, true), user(200, 0, true), user(1, 0, false)];
        for (language, expected) in
            [("en", vec![EmailCount { subject: "acceptable use policy", count: 2 }]), ("", Vec::new())]
        {
            let mut forecast = EmailForecast::new(&json!({ "mail_language": language }), day(500));
            for record in &records {
                forecast.add(&serde_json::from_value(json!({ "key": "k", "thing": record })).unwrap());
            }
            assert_eq!(forecast.to_counts(), expected);
        }
    }
}

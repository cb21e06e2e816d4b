//! The import plan: all records to be sent, in dependency order.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde::de::DeserializeOwned;
use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::import::{ImportRecord, ImportRecordKind, ImportedUser};
use woad_admin_api::user::{Certificate, LinkedAccount, SshKey};

use super::report::label_for;
use super::report::{ImportReport, RowVerdict};

/// User fields in which other servers keep leading and trailing spaces, which Woad rejects.
const TRIMMED_FIELDS: [&str; 8] =
    ["name", "display_name", "nick_name", "title", "affiliation", "emails", "phones", "addresses"];

/// A record, with the location and label that identify it in the report.
pub(super) struct PlanItem {
    pub(super) location: String,
    pub(super) label: String,
    pub(super) record: ImportRecord,
}

/// A set of records of one kind, which are sent either concurrently or sequentially.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ImportStage {
    order: u8,
    /// The nesting depth. For groups, parents come before their subgroups.
    depth: usize,
    pub(super) kind: &'static str,
    pub(super) sequential: bool,
}

impl ImportStage {
    /// Returns the stage of a record. Tokens come last, so that deny policies are in place before anything can be
    /// refreshed.
    const fn for_record(data: &ImportRecordKind, depth: usize) -> Self {
        let (order, kind, sequential) = match data {
            ImportRecordKind::Key { .. } | ImportRecordKind::PrivateKey { .. } => (0, "signing keys", true),
            ImportRecordKind::Scope(_) => (1, "scopes", true),
            ImportRecordKind::Aup { .. } => (2, "rules of use", true),
            ImportRecordKind::Group(_) => (3, "groups", false),
            ImportRecordKind::IdentitySource { .. } => (4, "identity managers", true),
            ImportRecordKind::User(_) => (5, "people", false),
            ImportRecordKind::Certificate { .. } => (6, "certificates", false),
            ImportRecordKind::SshKey { .. } => (7, "SSH keys", false),
            ImportRecordKind::LinkedAccount { .. } => (8, "linked accounts", false),
            ImportRecordKind::Membership { .. } => (9, "memberships", false),
            ImportRecordKind::Manager { .. }
            | ImportRecordKind::Administrator { .. }
            | ImportRecordKind::Reader { .. } => (10, "roles", true),
            ImportRecordKind::Client(_) => (11, "clients", false),
            ImportRecordKind::Owner { .. } => (12, "owners of clients", true),
            ImportRecordKind::NoPermitAll | ImportRecordKind::ScopePolicy(_) => (13, "scope policies", true),
            ImportRecordKind::ExchangePolicy(_) => (14, "exchange policies", true),
            ImportRecordKind::Application(_) | ImportRecordKind::GroupRequest { .. } => (15, "requests", true),
            ImportRecordKind::PairwiseSubject { .. } => (16, "pairwise subjects", false),
            ImportRecordKind::Approval(_) => (17, "approvals", false),
            ImportRecordKind::Claim { .. } => (18, "custom claims", true),
            ImportRecordKind::AppRole { .. } => (19, "roles of applications", true),
            ImportRecordKind::AppRoleHolder { .. } => (20, "holders of roles", false),
            ImportRecordKind::RefreshToken(_) => (21, "refresh tokens", false),
        };
        Self { order, depth, kind, sequential }
    }
}

/// The location of a row in its source, and a human-readable label for it.
pub(super) type RowRef<'a> = (&'a str, &'a str);

/// The records to import, grouped into stages in dependency order, and the report about them.
#[derive(Default)]
pub(crate) struct ImportPlan {
    pub(super) stages: BTreeMap<ImportStage, Vec<PlanItem>>,
    keys: BTreeSet<String>,
    /// The algorithm of the source's active signing key, if that key is imported.
    pub(super) source_signing_alg: Option<&'static str>,
    pub(crate) report: ImportReport,
}

impl ImportPlan {
    /// Adds a record. A second record with the same key is ignored as a repetition, except that a duplicate user, group
    /// or client is rejected.
    pub(super) fn add_record(&mut self, row_ref: RowRef<'_>, key: String, data: ImportRecordKind) {
        self.add_at_depth(0, row_ref, key, data);
    }

    /// Adds a record, such as a group or a membership, at this depth of the tree.
    pub(super) fn add_at_depth(
        &mut self,
        depth: usize,
        (location, label): RowRef<'_>,
        key: String,
        data: ImportRecordKind,
    ) {
        if self.keys.insert(key.clone()) {
            let stage = self.stages.entry(ImportStage::for_record(&data, depth)).or_default();
            stage.push(PlanItem {
                location: location.to_owned(),
                label: label.to_owned(),
                record: ImportRecord { key, content: data },
            });
        } else if matches!(data, ImportRecordKind::User(_) | ImportRecordKind::Group(_) | ImportRecordKind::Client(_)) {
            self.reject((location, label), "it repeats an earlier row's identifier");
        }
    }

    pub(crate) fn has_aup(&self) -> bool {
        self.stages.values().flatten().any(|item| matches!(item.record.content, ImportRecordKind::Aup { .. }))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.stages.is_empty()
    }

    pub(super) fn contains(&self, key: &str) -> bool {
        self.keys.contains(key)
    }

    pub(super) fn report_row(&mut self, verdict: RowVerdict, (location, label): RowRef<'_>, reason: impl Into<String>) {
        self.report.add_line(verdict, location, label, reason);
    }

    pub(super) fn reject(&mut self, row_ref: RowRef<'_>, reason: impl Into<String>) {
        self.report_row(RowVerdict::NotCarried, row_ref, reason);
    }

    /// Reports in one line that a number of rows are skipped, with the reason.
    pub(super) fn skip_rows(&mut self, location: &str, rows: usize, reason: &str) {
        if rows != 0 {
            self.report_row(
                RowVerdict::LeftBehind,
                (location, &format!("{rows} {}", if rows == 1 { "row" } else { "rows" })),
                reason,
            );
        }
    }

    /// Adds a user whose fields are in the format of the admin API. Drops empty fields, and trims spaces around names
    /// and addresses.
    pub(super) fn add_user(&mut self, row_ref: RowRef<'_>, key: &str, mut fields: Value, extra: ImportedUser) {
        for name in TRIMMED_FIELDS {
            if let Some(field) = fields.get_mut(name) {
                trim_strings(field);
            }
        }
        match parse_typed(fields) {
            Ok(fields) => self.add_record(
                row_ref,
                key.to_owned(),
                ImportRecordKind::User(Box::new(ImportedUser { fields, ..extra })),
            ),
            Err(reason) => self.reject(row_ref, reason),
        }
    }

    pub(super) fn add_certificate(&mut self, row_ref: RowRef<'_>, user: &str, certificate: Certificate) {
        let names = [&certificate.subject, &certificate.issuer, &certificate.pem];
        let name = if certificate.subject.is_empty() { names.get(2..) } else { names.get(..2) };
        let key = format!("certificate:{user}:{:?}", name.unwrap_or_default());
        self.add_record(row_ref, key, ImportRecordKind::Certificate { user: user.to_owned(), certificate });
    }

    pub(super) fn add_ssh_key(&mut self, row_ref: RowRef<'_>, user: &str, ssh_key: SshKey) {
        self.add_record(
            row_ref,
            format!("ssh-key:{user}:{}", ssh_key.value),
            ImportRecordKind::SshKey { user: user.to_owned(), ssh_key },
        );
    }

    pub(super) fn add_linked_account(&mut self, row_ref: RowRef<'_>, user: &str, account: LinkedAccount) {
        let key = format!("linked:{user}:{} {}", account.issuer, account.subject);
        self.add_record(row_ref, key, ImportRecordKind::LinkedAccount { user: user.to_owned(), account });
    }

    pub(super) fn add_membership(&mut self, row_ref: RowRef<'_>, user: &str, group: &str) {
        let data = ImportRecordKind::Membership {
            user: user.to_owned(),
            group: group.to_owned(),
            starts_ms: 0,
            expires_ms: 0,
        };
        self.add_record(row_ref, format!("membership:{user}:{group}"), data);
    }

    pub(super) fn add_manager(&mut self, row_ref: RowRef<'_>, user: &str, group: &str) {
        let data = ImportRecordKind::Manager { user: user.to_owned(), group: group.to_owned() };
        self.add_record(row_ref, format!("manager:{user}:{group}"), data);
    }

    pub(super) fn add_administrator(&mut self, row_ref: RowRef<'_>, user: &str) {
        self.add_record(
            row_ref,
            format!("administrator:{user}"),
            ImportRecordKind::Administrator { user: user.to_owned() },
        );
    }

    pub(super) fn add_reader(&mut self, row_ref: RowRef<'_>, user: &str) {
        self.add_record(row_ref, format!("reader:{user}"), ImportRecordKind::Reader { user: user.to_owned() });
    }

    /// Removes every certificate that two users share, so that it authenticates neither until an administrator decides.
    /// Reports email addresses that users share and, if the realm requires unique addresses, leaves each with only the
    /// first user.
    pub(crate) fn resolve_duplicates(&mut self, unique_emails: bool) {
        let mut holders: BTreeMap<(String, String), usize> = BTreeMap::new();
        let subject_and_issuer = |item: &PlanItem| match &item.record.content {
            ImportRecordKind::Certificate { certificate, .. } if !certificate.subject.is_empty() => {
                Some((certificate.subject.clone(), certificate.issuer.clone()))
            }
            _ => None,
        };
        self.stages
            .values()
            .flatten()
            .filter_map(subject_and_issuer)
            .for_each(|names| *holders.entry(names).or_default() += 1);
        let is_shared = |names: &(String, String)| holders.get(names).is_some_and(|count| *count > 1);
        let mut first_holders: BTreeMap<String, String> = BTreeMap::new();
        for items in self.stages.values_mut() {
            for item in items.extract_if(.., |item| subject_and_issuer(item).is_some_and(|names| is_shared(&names))) {
                self.report.add_line(
                    RowVerdict::NotCarried,
                    &item.location,
                    &item.label,
                    "two users have this certificate",
                );
            }
            for item in items {
                let ImportRecordKind::User(user) = &mut item.record.content else { continue };
                user.same_as_holder_of.retain(|certificate_ref| {
                    !is_shared(&(certificate_ref.subject.clone(), certificate_ref.issuer.clone()))
                });
                let Some(emails) = &mut user.fields.emails else { continue };
                emails.retain(|email| {
                    let holder =
                        first_holders.entry(email.0.value.to_lowercase()).or_insert_with(|| item.label.clone());
                    if *holder != item.label {
                        let relation = if unique_emails { "is imported without" } else { "shares" };
                        let reason = format!("{relation} the email address {}, which {holder} has", email.0.value);
                        self.report.add_line(RowVerdict::Altered, &item.location, &item.label, reason);
                    }
                    *holder == item.label || !unique_emails
                });
            }
        }
    }

    /// Warns if the realm, whose access tokens use this algorithm, would not sign them with the key that services
    /// already trust.
    pub(crate) fn check_signing_algorithm(&mut self, realm: &str, realm_alg: &str) {
        if let Some(source_alg) = self.source_signing_alg.filter(|source_alg| *source_alg != realm_alg) {
            let reason = format!(
                "services do not know the key that would sign them: run woadctl realm update {realm} \
                 --access-token-alg {source_alg}"
            );
            self.report_row(RowVerdict::Urgent, ("access tokens", realm_alg), reason);
        }
    }

    /// Summarises the number of records of each kind.
    pub(crate) fn summarise(&self) -> String {
        let mut counts: Vec<(&str, usize)> = Vec::new();
        for (stage, items) in &self.stages {
            match counts.last_mut().filter(|(kind, _)| *kind == stage.kind) {
                Some((_, count)) => *count += items.len(),
                None => counts.push((stage.kind, items.len())),
            }
        }
        let entries: Vec<String> =
            counts.into_iter().map(|(kind, count)| format!("{} {count}", label_for(kind))).collect();
        if entries.is_empty() { "found nothing".to_owned() } else { format!("found: {}", entries.join(", ")) }
    }
}

fn trim_strings(value: &mut Value) {
    match value {
        Value::String(text) => *text = text.trim().to_owned(),
        Value::Array(entries) => entries.iter_mut().for_each(trim_strings),
        Value::Object(entries) => entries.values_mut().for_each(trim_strings),
        _ => {}
    }
}

/// Removes null and empty values recursively. Returns whether anything is left.
pub(super) fn prune_empty(value: &mut Value) -> bool {
    match value {
        Value::Null => false,
        Value::String(text) => !text.is_empty(),
        Value::Array(entries) => {
            entries.retain_mut(prune_empty);
            !entries.is_empty()
        }
        Value::Object(entries) => {
            entries.retain(|_, value| prune_empty(value));
            !entries.is_empty()
        }
        Value::Bool(_) | Value::Number(_) => true,
    }
}

/// Deserializes an API body after removing null and empty values. The error never quotes a value.
pub(super) fn parse_typed<T: DeserializeOwned>(mut value: Value) -> Result<T, String> {
    prune_empty(&mut value);
    serde_json::from_value(value).map_err(|error| {
        let text = error.to_string();
        let is_harmless = text.starts_with("unknown field") || text.starts_with("missing field");
        let first_holders = text.split(", expected").next().filter(|_| is_harmless);
        first_holders.unwrap_or("a field has a value of the wrong type").to_owned()
    })
}

/// Wraps a text as a secret. Returns `None` if it is empty.
pub(super) fn non_empty_secret(text: &str) -> Option<Secret> {
    (!text.is_empty()).then(|| Secret(text.to_owned().into()))
}

pub(super) fn encode_base64(bytes: impl AsRef<[u8]>) -> String {
    BASE64_STANDARD.encode(bytes)
}

/// Returns whether a text is a UUID in the canonical form that Woad uses for IDs.
pub(super) fn is_uuid(text: &str) -> bool {
    uuid::Uuid::try_parse(text).is_ok_and(|id| id.to_string() == text)
}

//! Imports one row in its own transaction, completely or not at all. A preview runs the same transaction without
//! committing it.

use raft_store_core::{AbortError, PermissionDenial, Read as _, StoreError, StoredRecord, Tx, TxDecision};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::password_link;
use woad_identity::access::Permission;
use woad_identity::realms::realm;
use woad_identity::text::fold;
use woad_identity::transaction_step::{self, HandlerError, TransactionStep as _};
use woad_identity::users::group::{self, MembershipPeriod};
use woad_identity::users::user::{self, NewUser, Provenance, UserStatus, Users};
use woad_identity::{DomainError, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;

use super::parse::{ListRow, ListedUser, shorten};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ImportMode {
    Preview,
    Import,
    /// Also emails each new user a link for their first password.
    ImportAndEmail,
}

/// The effect of one row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum RowOutcome {
    Created {
        is_emailed: bool,
    },
    /// An existing user joins these groups.
    Joined(Vec<String>),
    Unchanged,
    /// The row is skipped for this reason.
    Skipped(String),
}

impl RowOutcome {
    pub(super) const fn is_joined(&self) -> bool {
        matches!(self, Self::Joined(_))
    }
}

/// The reason why a transaction is not committed.
enum ImportRowError {
    Domain(DomainError),
    UnknownGroup(String),
    /// The existing user with this name has none of the row's email addresses, and so may be another person.
    DifferentEmail,
    /// The row is suspended or expired, but the existing user is active.
    DifferentStatus,
}

impl From<DomainError> for ImportRowError {
    fn from(error: DomainError) -> Self {
        Self::Domain(error)
    }
}

impl ImportRowError {
    fn message(&self, lang: Lang) -> String {
        match self {
            Self::UnknownGroup(name) => lang.with("import-unknown-group", "group", shorten(name)),
            Self::DifferentEmail => lang.text("import-different-email"),
            Self::DifferentStatus => lang.text("import-different-status"),
            Self::Domain(error) => match (error.code, error.field.and_then(|field| field.split('.').next())) {
                ("name-taken", _) => lang.text("user-name-taken"),
                ("email-taken", _) => lang.text("user-email-taken"),
                ("erased", _) => lang.text("user-not-erased"),
                ("invalid-membership", _) => lang.text("import-past-membership"),
                (_, Some("userName")) => lang.with("import-invalid-value", "column", "user_name"),
                (_, Some("emails")) => lang.with("import-invalid-value", "column", "email"),
                (_, Some(field)) => lang.with("import-invalid-value", "column", field),
                (_, None) => lang.with("import-rejected", "reason", error.to_string()),
            },
        }
    }
}

type StepResult<T> = Result<T, HandlerError<ImportRowError>>;

/// Previews or imports a row as the signed-in user.
pub(super) async fn apply_row(
    request: &AuthenticatedRequest,
    row: &ListRow,
    mode: ImportMode,
) -> Result<RowOutcome, PageError> {
    let listed = match &row.user {
        Ok(listed) => listed,
        Err(reason) => return Ok(RowOutcome::Skipped(reason.clone())),
    };
    let new_id = UserId::from_random(request.page.random()?);
    let randomness = LinkRandomness::new(request.page.random()?, request.page.random()?);
    let link = (mode == ImportMode::ImportAndEmail).then_some(&randomness);
    let store_request = request.page.call.context.store_request();
    let response = request.page.services.store.transact(&store_request, |tx| {
        let decision = transaction_step::run_all(tx, |tx| import_user(request, tx, listed, new_id, link))?;
        Ok(if mode == ImportMode::Preview { TxDecision::NoWrite(decision.into_inner()) } else { decision })
    });
    match response.await {
        Ok(response) => Ok(response.value.unwrap_or_else(|error| RowOutcome::Skipped(error.message(request.lang())))),
        Err(StoreError::Denied(denial))
            if !matches!(denial, PermissionDenial::CredentialInvalid | PermissionDenial::StepUpRequired) =>
        {
            Ok(RowOutcome::Skipped(request.lang().text("import-denied")))
        }
        Err(error) => Err(request.page.store_error(error)),
    }
}

fn import_user(
    request: &AuthenticatedRequest,
    tx: &mut Tx<'_>,
    listed: &ListedUser,
    new_id: UserId,
    link: Option<&LinkRandomness>,
) -> StepResult<RowOutcome> {
    let caller = &request.caller;
    let existing = request.authorize_read(tx, Permission::ReadUsers)?.user_by_name(&listed.user_name)?;
    if let Some(existing) = existing {
        check_same_user(&existing, listed, tx.now().0)?;
        let joined = join_groups(request, tx, existing.id(), listed, false)?;
        return Ok(if joined.is_empty() { RowOutcome::Unchanged } else { RowOutcome::Joined(joined) });
    }
    let realm =
        realm::get(tx, request.realm())?.ok_or_else(|| AbortError::denied(PermissionDenial::CredentialInvalid))?;
    let new = NewUser { id: new_id, fields: listed.fields.clone(), provenance: Provenance::Administrator };
    user::create(tx, &realm, &new, None, caller).into_result()?;
    // The row's end date also applies to the default groups, which the user has just joined.
    join_groups(request, tx, new_id, listed, listed.group_end_ms.is_some())?;
    if listed.end_time_ms.is_some() {
        user::set_end_time(tx, &realm.key, new_id, listed.end_time_ms, caller).into_result()?;
    }
    let sent = link.map(|link| password_link::send_link(tx, &realm, new_id, link, caller)).transpose()?;
    Ok(RowOutcome::Created { is_emailed: sent.is_some_and(|decision| decision.into_inner().is_ok()) })
}

fn check_same_user(existing: &StoredRecord<Users>, listed: &ListedUser, now_ms: u64) -> StepResult<()> {
    let emails: Vec<String> = listed.folded_emails().collect();
    if !emails.is_empty() && !existing.row.emails.iter().any(|email| emails.contains(&fold::email(&email.value))) {
        return Err(HandlerError::Response(ImportRowError::DifferentEmail));
    }
    let is_past = |end_ms: u64| (1..=now_ms).contains(&end_ms);
    let is_active = existing.row.status()? == UserStatus::Active && !is_past(existing.row.end_time_ms);
    if is_active && (listed.fields.active == Some(false) || listed.end_time_ms.is_some_and(is_past)) {
        return Err(HandlerError::Response(ImportRowError::DifferentStatus));
    }
    Ok(())
}

/// Adds a user to the row's groups. Existing memberships change only with `replace`. Returns the changed groups.
fn join_groups(
    request: &AuthenticatedRequest,
    tx: &mut Tx<'_>,
    id: UserId,
    listed: &ListedUser,
    replace: bool,
) -> StepResult<Vec<String>> {
    let reader = request.authorize_read(tx, Permission::ReadUsers)?;
    let mut new_groups = Vec::new();
    for name in &listed.groups {
        let Some(found) = reader.group_by_full_name(name.trim_matches('/'))? else {
            return Err(HandlerError::Response(ImportRowError::UnknownGroup(name.clone())));
        };
        if replace || reader.membership(id, found.id())?.is_none() {
            new_groups.push((found.id(), name.clone()));
        }
    }
    let period = listed.group_end_ms.map(|expires_ms| MembershipPeriod { starts_ms: 0, expires_ms });
    for (group, _) in &new_groups {
        group::add_member(tx, request.realm(), id, *group, period, Provenance::Administrator, &request.caller)
            .into_result()?;
    }
    Ok(new_groups.into_iter().map(|(_, name)| name).collect())
}

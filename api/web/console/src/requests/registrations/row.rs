//! A registration request, as approvers see it in a list.

use askama::filters::Safe;
use raft_store_core::{AbortError, Read as _, View};
use woad_enrolment::group_request::display_name;
use woad_enrolment::registration::{DuplicateMatch, ResolvedRegistration, find_duplicates};
use woad_identity::UserId;
use woad_identity::access::{self, Caller, Permission};
use woad_identity::lifecycle::invitation;
use woad_identity::lifecycle::registration::RegistrationRequest;
use woad_identity::text::{fold, mailbox};
use woad_identity::users::user::User;

use woad_ui::html::{isolate, message_with_html, message_with_text, plain};
use woad_ui::i18n::Lang;
use woad_ui::page_request::PageRequest;
use woad_ui::{email_status, time_format};

/// The prefix of the checkbox names; the request's ID follows.
pub(super) const REQUEST_FIELD_PREFIX: &str = "request-";

/// One registration request in the list.
pub(super) struct RegistrationRow {
    pub(super) id: String,
    pub(super) name: String,
    pub(super) email: String,
    /// Whether the applicant has verified the email address.
    pub(super) email_verified: bool,
    /// How long the request has been waiting, as text.
    pub(super) waiting_time: String,
    pub(super) groups: Vec<String>,
    pub(super) notes: String,
    /// Whether it was selected in a form that is being redisplayed.
    pub(super) selected: bool,
    /// Warnings for the approver: possible duplicates, and email delivery problems.
    pub(super) warnings: Vec<Safe<String>>,
}

/// An existing member who may be the same user as the applicant.
pub(super) struct PossibleDuplicate {
    pub(super) id: UserId,
    pub(super) row: User,
    pub(super) reasons: Vec<DuplicateMatch>,
}

/// Returns whether the applicant's name, username or email address contains the search text, which must be folded.
pub(super) fn matches_search(row: &RegistrationRequest, expected: &str) -> bool {
    [&row.full_name(), &row.user_name, &row.email].into_iter().any(|text| fold::word(text).contains(expected))
}

/// Finds the members who may be the applicant, as far as the caller is allowed to see members.
pub(super) fn list_possible_duplicates(
    page_request: &PageRequest,
    view: &View<'_>,
    row: &RegistrationRequest,
    caller: &Caller,
) -> Result<Vec<PossibleDuplicate>, AbortError> {
    let realm = &page_request.call.realm.key;
    let access = match access::authorize_read(view, realm, caller, Permission::SearchUsers) {
        Ok(access) => access,
        Err(abort) if abort.denial().is_some() => return Ok(Vec::new()),
        Err(abort) => return Err(abort),
    };
    let mut duplicates: Vec<PossibleDuplicate> = Vec::new();
    for (id, reason) in find_duplicates(view, realm, row)? {
        match duplicates.iter_mut().find(|existing| existing.id == id) {
            Some(existing) => existing.reasons.push(reason),
            None => duplicates.extend(access.user(id)?.map(|user| PossibleDuplicate {
                id,
                row: user.row,
                reasons: vec![reason],
            })),
        }
    }
    Ok(duplicates)
}

/// Describes a possible duplicate, such as "May be Mira Vogt (mvogt): same certificate and similar name."
pub(super) fn describe_duplicate(lang: Lang, duplicate: &PossibleDuplicate) -> Safe<String> {
    let reason = duplicate.reasons.iter().map(|reason| {
        lang.text(match reason {
            DuplicateMatch::Certificate => "requests-alike-certificate",
            DuplicateMatch::CertificateSubject => "requests-alike-certificate-name",
            DuplicateMatch::Email => "requests-alike-address",
            DuplicateMatch::Name => "requests-alike-name",
        })
    });
    let reason = lang.format_list(&reason.collect::<Vec<_>>());
    let name = format!("{} ({})", isolate(&display_name(&duplicate.row)), isolate(&duplicate.row.user_name));
    message_with_html(lang, "requests-alike", &[("name", name), ("reason", plain(&reason).0)])
}

/// Describes the invitation of an applicant who responded to one but still needs approval.
pub(super) fn describe_invitation(
    page_request: &PageRequest,
    view: &View<'_>,
    row: &RegistrationRequest,
) -> Result<Option<Safe<String>>, AbortError> {
    let (lang, Some(id)) = (page_request.lang, row.invitation()?) else { return Ok(None) };
    Ok(Some(match invitation::get(view, &page_request.call.realm.key, id)? {
        None => plain(&lang.text("requests-invited-gone")),
        Some(invite) if mailbox::is_same(&invite.row.email, &row.email) => plain(&lang.text("requests-invited-lapsed")),
        Some(invite) => message_with_text(lang, "requests-invited", "address", &invite.row.email),
    }))
}

impl RegistrationRow {
    pub(super) fn new(
        page_request: &PageRequest,
        view: &View<'_>,
        registration: ResolvedRegistration,
        caller: &Caller,
    ) -> Result<Self, AbortError> {
        let lang = page_request.lang;
        let row = registration.request.row;
        let mut warnings: Vec<Safe<String>> = list_possible_duplicates(page_request, view, &row, caller)?
            .iter()
            .map(|duplicate| describe_duplicate(lang, duplicate))
            .collect();
        warnings.extend(describe_invitation(page_request, view, &row)?);
        // An applicant who has verified the address did receive the email, whatever its status says.
        let undelivered =
            registration.last_email.filter(|email| !row.email_verified && email_status::is_undelivered(email));
        warnings.extend(
            undelivered.and_then(|email| email_status::describe_problem(lang, &email)).map(|text| plain(&text)),
        );
        let duration = time_format::format_duration(lang, view.now().0.saturating_sub(row.created_ms) / 1000);
        Ok(Self {
            id: registration.request.key.1.to_string(),
            selected: page_request.call.form.has(&format!("{REQUEST_FIELD_PREFIX}{}", registration.request.key.1)),
            name: row.full_name(),
            email_verified: row.email_verified,
            waiting_time: lang.with("requests-waits", "duration", duration),
            groups: registration.groups,
            warnings,
            email: row.email,
            notes: row.notes,
        })
    }
}

//! Resolves a user from typed text: a username, an email address or part of a name.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_enrolment::group_request::display_name;
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::access::ReadAccess;
use woad_identity::listing::RealmLists;
use woad_identity::listing::users::UserListQuery;
use woad_identity::users::user::{Users, is_email};
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};

/// The maximum number of candidates offered.
const MAX_CANDIDATES: usize = 10;

/// The result of resolving a user.
#[derive(Debug)]
pub(super) enum UserMatch {
    /// Exactly one user has this username or email address.
    Unique(UserId),
    /// The candidates to choose from; at most [`MAX_CANDIDATES`].
    Candidates(Vec<StoredRecord<Users>>),
    /// No user matches.
    NotFound,
}

/// Returns whether a text is an email address with a full domain, and not just the beginning of one.
pub(super) fn is_complete_address(text: &str) -> bool {
    is_email(text) && text.rsplit_once('@').is_some_and(|(_, domain)| domain.contains('.'))
}

/// Resolves `text` to a user or to a list of candidates.
pub(super) fn resolve(
    reader: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
    text: &str,
) -> Result<UserMatch, AbortError> {
    if let Some(user) = reader.user_by_name(text)? {
        return Ok(UserMatch::Unique(user.id()));
    }
    let mut email_matches = reader.users_by_email(text)?;
    if let [user] = email_matches.as_slice() {
        return Ok(UserMatch::Unique(user.id()));
    }
    // A complete address belongs to a new user, even if it is part of another address.
    if email_matches.is_empty() && !is_complete_address(text) {
        let terms = UserListQuery::parse_terms(text);
        if terms.is_empty() {
            return Ok(UserMatch::NotFound);
        }
        for id in (UserListQuery {
            terms,
            summary_only: reader.is_summary_only(),
            page_size: MAX_CANDIDATES,
            ..UserListQuery::default()
        })
        .fetch_page(&lists.users)
        .ids
        {
            email_matches.extend(reader.user(UserId(id))?);
        }
    }
    email_matches.truncate(MAX_CANDIDATES);
    Ok(if email_matches.is_empty() { UserMatch::NotFound } else { UserMatch::Candidates(email_matches) })
}

/// Builds the input for choosing which of these users `text` refers to. Its value is the chosen user's ID.
pub(super) fn candidate_input(lang: Lang, id: &str, text: &str, users: &[StoredRecord<Users>]) -> FormInput {
    let to_choice = |user: &StoredRecord<Users>| {
        let email = user.row.primary_email().map(|email| email.value.clone());
        let identifiers = [Some(user.row.user_name.clone()), email];
        InputChoice {
            value: user.id().to_string(),
            text: display_name(&user.row),
            hint: identifiers.into_iter().flatten().collect::<Vec<_>>().join(" · "),
        }
    };
    let choices = users.iter().map(to_choice).collect();
    FormInput {
        kind: InputKind::Radio(choices),
        ..FormInput::single_line(id, lang.with("group-page-subject", "text", text), "off")
    }
}

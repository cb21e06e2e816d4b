//! The page shown before an action on one user, which asks for confirmation or for the value to add.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::Form;
use woad_identity::access::Permission;
use woad_identity::references::ReferenceTarget;
use woad_identity::users::admin_role::Role;
use woad_identity::users::user::{LinkedIdentity, Users};
use woad_identity::{GroupId, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::form_fields::{CONFIRMATION_FIELD, PRESERVED_FIELD, SUBMITTER_FIELD};
use woad_ui::html::plain;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};

use super::action::UserAction;
use super::{href, removed_item, user_label};
use crate::references::DeletionNotice;
use crate::users::{group_input, role_labels};

/// The names of the form fields.
pub(super) const CERTIFICATE: &str = "lines-certificate";
pub(super) const SUBJECT: &str = "subject";
pub(super) const ISSUER: &str = "issuer";
pub(super) const KEY: &str = "lines-key";
pub(super) const KIND: &str = "kind";
pub(super) const ROLE: &str = "role";
pub(super) const DAY: &str = "day";
pub(super) const NAME: &str = "name";
pub(super) const VALUE: &str = "value";

/// The value of the role field for the group manager role.
pub(super) const MANAGER: &str = "manager";

/// Parses a role in the format of `Role`'s `Display`.
pub(super) fn parse_role(text: &str) -> Option<Role> {
    let (name, group) = text.split_once(':').map_or((text, None), |(name, group)| (name, Some(group)));
    Role::from_name(name, group.map(GroupId::parse).transpose().ok()?).ok()
}

/// Returns the message keys for the title, which takes the user's `$name`, and for the button. Returns `None` if the
/// action needs no confirmation.
const fn title_and_submit_keys(action: UserAction) -> Option<(&'static str, &'static str)> {
    Some(match action {
        UserAction::EmailLink | UserAction::ShowLink | UserAction::RemoveAttribute | UserAction::RemoveLabel => {
            return None;
        }
        UserAction::ResetFactors => ("user-ask-reset-factors", "user-reset-factors"),
        UserAction::RemoveTrustedDevice => ("user-ask-remove-device", "trusted-remove"),
        UserAction::SignOutEverywhere => ("user-ask-end-access", "account-session-end-all"),
        UserAction::RevokeConsent => ("user-ask-revoke", "user-revoke"),
        UserAction::AddCertificate => ("user-ask-certificate", "user-add"),
        UserAction::AddKey => ("user-ask-key", "user-add"),
        UserAction::LinkAccount => ("user-ask-login", "user-add"),
        UserAction::RemoveCertificate | UserAction::RemoveKey | UserAction::UnlinkAccount => {
            ("user-ask-unlink", "user-unlink-it")
        }
        UserAction::GrantRole => ("user-ask-role", "user-give"),
        UserAction::RevokeRole => ("user-ask-revoke-role", "user-revoke"),
        UserAction::RequireAupSignature => ("user-ask-sign-again", "user-ask-again"),
        UserAction::RecordAupSignature => ("user-ask-sign-for", "user-sign-for"),
        UserAction::SetAttribute => ("user-ask-attribute", "profile-save"),
        UserAction::SetLabel => ("user-ask-label", "profile-save"),
        UserAction::Delete => ("user-ask-delete", "user-delete"),
        UserAction::Erase => ("user-ask-erase", "user-erase"),
    })
}

/// Returns the message key that describes an action's effect on the user.
fn effect_key(action: UserAction, form: &Form) -> Option<&'static str> {
    let is_manager_role = || form.get(ROLE).and_then(parse_role).is_some_and(|role| role.group().is_some());
    Some(match action {
        UserAction::ResetFactors => "user-means-reset-factors",
        UserAction::RemoveTrustedDevice => "user-means-remove-device",
        UserAction::SignOutEverywhere => "user-means-end-access",
        UserAction::RevokeConsent => "user-means-revoke",
        UserAction::RemoveCertificate | UserAction::RemoveKey | UserAction::UnlinkAccount => "user-means-unlink",
        UserAction::RevokeRole if is_manager_role() => "user-means-revoke-manager",
        UserAction::RevokeRole => "user-means-revoke-role",
        UserAction::RequireAupSignature => "user-means-sign-again",
        UserAction::SetAttribute => "user-means-attribute",
        UserAction::Delete => "user-means-delete",
        UserAction::Erase => "user-means-erase",
        _ => return None,
    })
}

/// Counts what a user loses with their account. Help desk staff may lack the permission to see the user's sessions and
/// clients.
fn deletion_counts(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<Vec<(&'static str, usize)>, AbortError> {
    let id = user.id();
    let row = &user.row;
    let groups = request.authorize_read(view, Permission::ReadUserGroups(id))?.user_memberships(id)?.len();
    let identities = row.certificates.len() + row.ssh_keys.len() + row.linked.len();
    let mut counts = vec![("user-loses-groups", groups), ("user-loses-identities", identities)];
    counts.extend(usage_counts(request, view, user)?);
    if request.has_permission(view, Permission::ReadOwned(id))? {
        counts.push((
            "user-loses-own",
            request.authorize_read(view, Permission::ReadOwned(id))?.owned_clients(id)?.len(),
        ));
    }
    Ok(counts)
}

/// Counts the user's sessions and the clients that have access to the account.
fn usage_counts(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<Vec<(&'static str, usize)>, AbortError> {
    let id = user.id();
    if !request.has_permission(view, Permission::ReadOwned(id))? {
        return Ok(Vec::new());
    }
    let reader = request.authorize_read(view, Permission::ReadOwned(id))?;
    let clients = reader.client_access(id)?.clients.len();
    Ok(vec![("users-ask-sessions", reader.sessions(id)?.len()), ("users-ask-applications", clients)])
}

/// Describes the policies and roles that refer to a user, if the caller may see them.
async fn describe_referrers(request: &AuthenticatedRequest, id: UserId) -> Result<Vec<String>, PageError> {
    if !request.read(|view| request.has_permission(view, Permission::ReadRealm)).await? {
        return Ok(Vec::new());
    }
    let notice = DeletionNotice::read(request, Permission::ReadRealm, &[ReferenceTarget::User(id)]).await?;
    Ok(notice.error.into_iter().chain(notice.cascade).collect())
}

fn text_input(lang: Lang, id: &str, key: &str) -> FormInput {
    FormInput::single_line(id, lang.text(key), "off")
}

fn make_optional(input: FormInput, hint: String) -> FormInput {
    FormInput { required: false, hint, ..input }
}

fn role_input(lang: Lang) -> FormInput {
    let to_choice = |(role, key, hint_key): &(Role, &str, &str)| InputChoice {
        hint: lang.text(hint_key),
        ..InputChoice::new(role.name(), lang.text(key))
    };
    let manager = InputChoice {
        hint: lang.text("user-role-manager-gives"),
        ..InputChoice::new(MANAGER, lang.text("user-role-managing"))
    };
    let choices = role_labels::REALM_ROLES.iter().map(to_choice).chain([manager]).collect();
    FormInput { kind: InputKind::Radio(choices), ..text_input(lang, ROLE, "user-role") }
}

async fn build_inputs(request: &AuthenticatedRequest, action: UserAction) -> Result<Vec<FormInput>, PageError> {
    let lang = request.lang();
    let date_input = |key, hint_key| make_optional(text_input(lang, DAY, key).into_date(), lang.text(hint_key));
    let mut form_inputs = match action {
        UserAction::AddCertificate => vec![
            make_optional(
                FormInput {
                    kind: InputKind::TextArea,
                    max_length: 16_384,
                    ..text_input(lang, CERTIFICATE, "user-certificate")
                },
                lang.text("user-certificate-hint"),
            ),
            make_optional(
                FormInput { max_length: 1024, ..text_input(lang, SUBJECT, "certificate-subject") },
                lang.text("user-names-hint"),
            ),
            make_optional(
                FormInput { max_length: 1024, ..text_input(lang, ISSUER, "certificate-issuer") },
                String::new(),
            ),
        ],
        UserAction::AddKey => {
            let hint = lang.text("user-key-hint");
            vec![FormInput { kind: InputKind::TextArea, max_length: 16_384, hint, ..text_input(lang, KEY, "user-key") }]
        }
        UserAction::LinkAccount => {
            let kinds = [(LinkedIdentity::OIDC, "OpenID Connect"), (LinkedIdentity::SAML, "SAML")];
            let kinds = kinds.map(|(kind, name)| InputChoice::new(kind.to_string(), name));
            vec![
                FormInput { kind: InputKind::Radio(kinds.into()), ..text_input(lang, KIND, "user-login-kind") },
                FormInput {
                    max_length: 1024,
                    hint: lang.text("user-login-issuer-hint"),
                    ..text_input(lang, ISSUER, "user-login-issuer")
                },
                FormInput {
                    max_length: 1024,
                    hint: lang.text("user-login-subject-hint"),
                    ..text_input(lang, SUBJECT, "user-login-subject")
                },
            ]
        }
        UserAction::GrantRole => vec![role_input(lang), date_input("user-role-until", "user-role-until-hint")],
        UserAction::RecordAupSignature => vec![date_input("user-signed-on", "user-signed-on-hint")],
        UserAction::SetAttribute => {
            vec![
                FormInput { max_length: 64, ..text_input(lang, NAME, "user-note-name") },
                make_optional(text_input(lang, VALUE, "user-note-value"), String::new()),
            ]
        }
        UserAction::SetLabel => vec![
            FormInput {
                max_length: 321,
                hint: lang.text("user-label-hint"),
                ..text_input(lang, NAME, "user-note-name")
            },
            make_optional(FormInput { max_length: 64, ..text_input(lang, VALUE, "user-note-value") }, String::new()),
        ],
        _ => Vec::new(),
    };
    form_inputs = form_inputs.into_iter().map(|input| input.with_submitted(request.form())).collect();
    if action == UserAction::GrantRole {
        form_inputs.insert(1, group_input::build(request, "user-role-group").await?.into_conditional());
    }
    for input in &mut form_inputs {
        // A radio group always has a selection.
        if let (true, InputKind::Radio(choices)) = (input.value.is_empty(), &input.kind)
            && let Some(first) = choices.first()
        {
            input.value.clone_from(&first.value);
        }
    }
    Ok(form_inputs)
}

/// Returns the value that the user confirms.
pub(super) fn confirmation_token(action: UserAction, counts: &[(&str, usize)]) -> String {
    format!("{} {counts:?}", action.name())
}

/// Builds the confirmation page. Returns `None` if the action needs none.
pub(super) async fn build(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<Option<ConfirmationPrompt>, PageError> {
    let lang = request.lang();
    let id = user.id();
    let Some((title, submit)) = title_and_submit_keys(action) else { return Ok(None) };
    let counts = request.read(|view| match action {
        UserAction::Delete | UserAction::Erase => deletion_counts(request, view, user),
        UserAction::SignOutEverywhere => usage_counts(request, view, user),
        _ => Ok(Vec::new()),
    });
    let counts = counts.await?;
    let is_deletion = matches!(action, UserAction::Delete | UserAction::Erase);
    let referrers = if is_deletion { describe_referrers(request, id).await? } else { Vec::new() };
    let effect = effect_key(action, request.form()).map(|key| lang.text(key));
    let lines = counts.iter().filter(|(_, count)| *count > 0).map(|(key, count)| lang.with(key, "count", *count));
    let action_inputs = build_inputs(request, action).await?;
    let is_typed = |name: &str| {
        ["csrf", CONFIRMATION_FIELD, SUBMITTER_FIELD, PRESERVED_FIELD].contains(&name)
            || action_inputs.iter().any(|input| input.id == name)
    };
    let fields = request.form().parameters().iter().filter(|(name, _)| !is_typed(name)).cloned().collect();
    let item = request.read(|view| removed_item::find(request, view, user, action)).await?;
    Ok(Some(ConfirmationPrompt {
        title: lang.with(title, "name", user_label(user)),
        item,
        text: effect.into_iter().chain(lines).chain(referrers).map(|message| plain(&message)).collect(),
        submit: lang.text(submit),
        is_destructive: action.is_destructive(),
        action: href(id),
        fields,
        confirmation_value: confirmation_token(action, &counts),
        back_url: href(id),
        inputs: action_inputs,
        ..ConfirmationPrompt::default()
    }))
}

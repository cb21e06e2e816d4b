//! `POST /people/{id}`: executes an action on one user.

use axum::response::Response;
use raft_store_core::{AbortError, PermissionDenial, StoredRecord, Tx};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::password_link;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services, WithPath};
use woad_identity::authentication::{factor, session};
use woad_identity::lifecycle::{aup, erasure};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::text::trim;
use woad_identity::tokens::consent;
use woad_identity::transaction_step::{self, HandlerError, TransactionStep as _};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::user::{
    self, Attribute, CertificateIdentity, Label, LinkIdentityError, LinkedIdentity, NewCertificate, NewSshKey,
    Provenance, SshPublicKey, Users,
};
use woad_identity::{ClientId, DomainError, GroupId, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::{ACTION_FIELD, CONFIRMATION_FIELD};
use woad_ui::i18n::Lang;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::action::UserAction;
use super::confirm::{self, CERTIFICATE, DAY, GROUP, ISSUER, KEY, KIND, MANAGER, NAME, ROLE, SUBJECT, VALUE};
use super::{href, load_user, user_label};
use crate::groups::picker::{self, GroupScope, GroupSelection};
use crate::path::IdPath;

const PROVENANCE: Provenance = Provenance::Administrator;

/// The outcome of an action.
enum UserActionOutcome {
    /// A message to show on the user's page.
    Message(FlashMessage),
    /// The user no longer has a page.
    UserRemoved(FlashMessage),
    /// A separate page to return.
    Page(Response),
    /// The submitted values are invalid.
    InvalidInput(FormErrors),
}

/// Returns the message for a domain error.
fn error_message(lang: Lang, error: &DomainError) -> String {
    lang.text(match error.code {
        "identity-taken" => "user-not-taken",
        "erased" => "user-not-erased",
        "last-administrator" => "user-not-last",
        "own-role" => "denied-own-role",
        "held-for-ever" => "user-not-held",
        "upgrade-not-finalised" | "not-yet" => "user-not-yet",
        "inactive" => "user-not-active",
        "no-address" | "no-mails" | "outbox-full" => "user-not-emailed",
        "no-rules" => "user-not-ruled",
        _ => "user-not-possible",
    })
}

/// Runs an operation in one transaction.
async fn run_in_transaction<T: Send>(
    request: &AuthenticatedRequest,
    mut operation: impl FnMut(&mut Tx<'_>, &StoredRecord<Realms>) -> Result<T, HandlerError<DomainError>> + Send,
) -> Result<Result<T, DomainError>, PageError> {
    let run = request.transact(|tx| {
        let Some(realm) = realm::get(tx, request.realm())? else {
            return Err(AbortError::denied(PermissionDenial::CredentialInvalid));
        };
        transaction_step::run_all(tx, |tx| operation(tx, &realm))
    });
    run.await
}

/// Parses a certificate from the form: either its PEM text, or its subject and issuer.
fn parse_certificate(form: &Form) -> Result<CertificateIdentity, LinkIdentityError> {
    let field_value = |field| trim(form.get(field).unwrap_or_default());
    let read = match field_value(CERTIFICATE) {
        "" => CertificateIdentity::from_names(field_value(SUBJECT), field_value(ISSUER)),
        pem => CertificateIdentity::from_pem(pem),
    };
    read.map_err(LinkIdentityError::from)
}

/// Links or unlinks a certificate, an SSH key or an external identity.
async fn link_or_unlink(
    request: &AuthenticatedRequest,
    id: UserId,
    action: UserAction,
) -> Result<Result<(), DomainError>, PageError> {
    let form = request.form();
    let realm = request.realm();
    let caller = &request.caller;
    let field_value = |field| trim(form.get(field).unwrap_or_default()).to_owned();
    let login = LinkedIdentity {
        kind: field_value(KIND).parse().unwrap_or_default(),
        issuer: field_value(ISSUER),
        subject: field_value(SUBJECT),
        ..LinkedIdentity::default()
    };
    let fingerprint = field_value("fingerprint");
    let result = run_in_transaction(request, |tx, _| {
        match action {
            UserAction::AddCertificate | UserAction::RemoveCertificate => {
                let identity = parse_certificate(form).map_err(|error| HandlerError::Response(error.into()))?;
                if action == UserAction::AddCertificate {
                    let new = NewCertificate { identity, label: String::new(), primary: false };
                    user::add_certificate(tx, realm, id, &new, PROVENANCE, caller).into_result()?;
                } else {
                    user::remove_certificate(tx, realm, id, &identity, caller).into_result()?;
                }
            }
            UserAction::AddKey => {
                let key = SshPublicKey::parse(&field_value(KEY)).map_err(LinkIdentityError::from);
                let key = key.map_err(|error| HandlerError::Response(error.into()))?;
                user::add_ssh_key(
                    tx,
                    realm,
                    id,
                    &NewSshKey { key, label: String::new(), primary: false },
                    PROVENANCE,
                    caller,
                )
                .into_result()?;
            }
            UserAction::RemoveKey => drop(user::remove_ssh_key(tx, realm, id, &fingerprint, caller).into_result()?),
            UserAction::AddLogin => drop(user::link_identity(tx, realm, id, &login, PROVENANCE, caller).into_result()?),
            _ => drop(user::unlink_identity(tx, realm, id, &login, caller).into_result()?),
        }
        Ok(())
    });
    result.await
}

/// Grants the role selected in the form.
async fn grant_role(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
) -> Result<Result<Result<(), DomainError>, FormErrors>, PageError> {
    let lang = request.lang();
    let form = request.form();
    let id = user.id();
    let role_name = form.get(ROLE).unwrap_or_default();
    let group = if role_name == MANAGER {
        match picker::parse_selection(request, GROUP, &GroupScope::managed(request).await?).await? {
            GroupSelection::Group { id, .. } => Some(id),
            GroupSelection::Empty => return Ok(Err(FormErrors::single(GROUP, lang.text("users-need-group")))),
            GroupSelection::Unknown => return Ok(Err(FormErrors::single(GROUP, lang.text("tree-unknown")))),
        }
    } else {
        None
    };
    let role = Role::from_name(role_name, group).map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
    let ends_ms = match trim(form.get(DAY).unwrap_or_default()) {
        "" => None,
        day => match parse_end_of_day(day) {
            Some(ends_ms) => Some(ends_ms),
            None => return Ok(Err(FormErrors::single(DAY, lang.text("group-requests-no-day")))),
        },
    };
    let granted = run_in_transaction(request, |tx, realm| {
        Ok(admin_role::grant(tx, &realm.key, role, RoleHolder::User(id), ends_ms, &request.caller).into_result()?)
    });
    granted.await.map(Ok)
}

/// Parses a role in the format of `Role`'s `Display`.
fn parse_role(text: &str) -> Option<Role> {
    let (name, group) = text.split_once(':').map_or((text, None), |(name, group)| (name, Some(group)));
    Role::from_name(name, group.map(GroupId::parse).transpose().ok()?).ok()
}

/// Splits a label into its prefix, which may be empty, and its name.
fn split_label(text: &str) -> (&str, &str) {
    text.rsplit_once('/').unwrap_or(("", text))
}

/// Sets or removes an attribute or a label. The outcome's undo button restores the previous value.
async fn update_attribute_or_label(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<Result<FlashMessage, DomainError>, PageError> {
    let lang = request.lang();
    let form = request.form();
    let id = user.id();
    let caller = &request.caller;
    let field_value = |field| trim(form.get(field).unwrap_or_default()).to_owned();
    let name = field_value(NAME);
    let value = field_value(VALUE);
    let (prefix, leaf) = split_label(&name);
    let result = run_in_transaction(request, |tx, realm| {
        match action {
            UserAction::SetAttribute => {
                let attribute = Attribute { name: name.clone(), value: value.clone(), ..Attribute::default() };
                user::set_attribute(tx, realm, id, &attribute, PROVENANCE, caller).into_result()?;
            }
            UserAction::RemoveAttribute => drop(user::remove_attribute(tx, realm, id, &name, caller).into_result()?),
            UserAction::SetLabel => {
                let label = Label { prefix: prefix.to_owned(), name: leaf.to_owned(), value: value.clone() };
                user::set_label(tx, realm, id, &label, caller).into_result()?;
            }
            _ => drop(user::remove_label(tx, realm, id, prefix, leaf, caller).into_result()?),
        }
        Ok(())
    });
    if let Err(error) = result.await? {
        return Ok(Err(error));
    }
    let row = &user.row;
    let (set, remove, before) = match action {
        UserAction::SetAttribute | UserAction::RemoveAttribute => {
            let before = row.attributes.iter().find(|item| item.name == name).map(|item| &item.value);
            (UserAction::SetAttribute, UserAction::RemoveAttribute, before)
        }
        _ => {
            let before =
                row.labels.iter().find(|item| item.prefix == prefix && item.name == leaf).map(|item| &item.value);
            (UserAction::SetLabel, UserAction::RemoveLabel, before)
        }
    };
    let (undo_action, value) = before.map_or((remove, ""), |value| (set, value.as_str()));
    let confirmation = confirm::confirmation_token(undo_action, &[]);
    let fields = [
        (ACTION_FIELD, undo_action.name()),
        (NAME, name.as_str()),
        (VALUE, value),
        (CONFIRMATION_FIELD, confirmation.as_str()),
    ];
    Ok(Ok(FlashMessage::success(lang.text("user-done-note")).with_undo(href(id), &fields)))
}

/// Emails the user a link to set a new password, or shows the link.
async fn send_link(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<UserActionOutcome, PageError> {
    let lang = request.lang();
    let id = user.id();
    let error = if action == UserAction::ShowLink {
        match super::password_link::show(request, id, &user_label(user)).await? {
            Ok(response) => return Ok(UserActionOutcome::Page(response)),
            Err(error) => DomainError::from(error),
        }
    } else {
        let fresh = LinkRandomness::new(request.page.random()?, request.page.random()?);
        let sent = run_in_transaction(request, |tx, realm| {
            Ok(password_link::send_link(tx, realm, id, &fresh, &request.caller).into_result()?)
        });
        match sent.await? {
            Ok(to) => {
                return Ok(UserActionOutcome::Message(FlashMessage::success(lang.with(
                    "user-done-emailed",
                    "address",
                    to,
                ))));
            }
            Err(error) => error,
        }
    };
    Ok(UserActionOutcome::Message(FlashMessage::failure(error_message(lang, &error))))
}

/// Deletes or erases the user.
async fn remove_user(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<UserActionOutcome, PageError> {
    let lang = request.lang();
    let id = user.id();
    let caller = &request.caller;
    let pseudonym = UserId::from_random(request.page.random()?);
    let result = run_in_transaction(request, |tx, realm| {
        if action == UserAction::Erase {
            erasure::erase(tx, &realm.key, id, pseudonym, caller).into_result()?;
        } else {
            user::delete(tx, &realm.key, id, caller).into_result()?;
        }
        Ok(())
    });
    let key = if action == UserAction::Erase { "user-done-erase" } else { "user-done-delete" };
    Ok(match result.await? {
        Ok(()) => UserActionOutcome::UserRemoved(FlashMessage::success(lang.with(key, "name", user_label(user)))),
        Err(error) => UserActionOutcome::Message(FlashMessage::failure(error_message(lang, &error))),
    })
}

async fn execute(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<UserActionOutcome, PageError> {
    let lang = request.lang();
    let form = request.form();
    let id = user.id();
    let caller = &request.caller;
    // The field on which to report an error, and the message key for success.
    let (field, key, result) = match action {
        UserAction::EmailLink | UserAction::ShowLink => return send_link(request, user, action).await,
        UserAction::Delete | UserAction::Erase => return remove_user(request, user, action).await,
        UserAction::AddCertificate => {
            (Some(CERTIFICATE), "user-done-added", link_or_unlink(request, id, action).await?)
        }
        UserAction::AddKey => (Some(KEY), "user-done-added", link_or_unlink(request, id, action).await?),
        UserAction::AddLogin => (Some(SUBJECT), "user-done-added", link_or_unlink(request, id, action).await?),
        UserAction::RemoveCertificate | UserAction::RemoveKey | UserAction::RemoveLogin => {
            (None, "user-done-unlinked", link_or_unlink(request, id, action).await?)
        }
        UserAction::SetAttribute | UserAction::SetLabel | UserAction::RemoveAttribute | UserAction::RemoveLabel => {
            match update_attribute_or_label(request, user, action).await? {
                Ok(outcome) => return Ok(UserActionOutcome::Message(outcome)),
                Err(error) => (Some(NAME), "user-done-note", Err(error)),
            }
        }
        UserAction::GrantRole => match grant_role(request, user).await? {
            Ok(result) => (Some(ROLE), "user-done-role", result),
            Err(errors) => return Ok(UserActionOutcome::InvalidInput(errors)),
        },
        UserAction::RevokeRole => {
            let role =
                form.get(ROLE).and_then(parse_role).ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
            let result = run_in_transaction(request, |tx, realm| {
                Ok(admin_role::revoke(tx, &realm.key, role, RoleHolder::User(id), caller).into_result()?)
            });
            (None, "user-done-role-revoked", result.await?)
        }
        UserAction::ResetFactors => {
            let _had_none = request.transact(|tx| factor::reset(tx, request.realm(), id, caller)).await?;
            (None, "user-done-reset-factors", Ok(()))
        }
        UserAction::SignOutEverywhere => {
            let result = run_in_transaction(request, |tx, realm| {
                session::revoke_all_access(tx, &realm.key, id, caller)?.into_inner();
                Ok(())
            });
            (None, "user-done-end-access", result.await?)
        }
        UserAction::RevokeConsent => {
            let client = form.get("client").and_then(|id| ClientId::parse(id).ok());
            let client = client.ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
            let _already_gone =
                request.transact(|tx| consent::revoke(tx, request.realm(), id, &client, caller)).await?;
            (None, "account-done-approval", Ok(()))
        }
        UserAction::RequireAupSignature => {
            let result = run_in_transaction(request, |tx, realm| {
                aup::require_new_signature(tx, &realm.key, id, caller).into_result()?;
                Ok(())
            });
            (None, "user-done-ask-again", result.await?)
        }
        UserAction::RecordAupSignature => {
            let at_ms = match trim(form.get(DAY).unwrap_or_default()) {
                "" => None,
                day => match parse_end_of_day(day) {
                    Some(ms) => Some(ms.saturating_sub(1)),
                    None => {
                        return Ok(UserActionOutcome::InvalidInput(FormErrors::single(
                            DAY,
                            lang.text("group-requests-no-day"),
                        )));
                    }
                },
            };
            let result = run_in_transaction(request, |tx, realm| {
                aup::sign_on_behalf(tx, &realm.key, id, at_ms, caller).into_result()?;
                Ok(())
            });
            (Some(DAY), "user-done-sign-for", result.await?)
        }
    };
    Ok(match (result, field) {
        (Ok(()), _) => UserActionOutcome::Message(FlashMessage::success(lang.text(key))),
        (Err(error), Some(field)) => {
            UserActionOutcome::InvalidInput(FormErrors::single(field, error_message(lang, &error)))
        }
        (Err(error), None) => UserActionOutcome::Message(FlashMessage::failure(error_message(lang, &error))),
    })
}

/// Asks for confirmation if the action needs it, and otherwise executes it.
pub(in crate::users) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let user = load_user(&request, &path).await?;
    let action = UserAction::from_form(request.form()).ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let mut prompt = confirm::build(&request, &user, action).await?;
    if let Some(prompt) =
        prompt.take_if(|prompt| request.is_redisplay() || !request.has_confirmed(&prompt.confirmation_value))
    {
        return request.render_confirmation(MenuSection::Users, prompt).await;
    }
    let user_url = href(user.id());
    if request.is_redisplay() {
        return Ok(page::see_other(&user_url));
    }
    match execute(&request, &user, action).await? {
        UserActionOutcome::Message(outcome) => request.redirect_with_outcome(&user_url, outcome).await,
        UserActionOutcome::UserRemoved(outcome) => request.redirect_with_outcome("/people", outcome).await,
        UserActionOutcome::Page(response) => Ok(response),
        UserActionOutcome::InvalidInput(errors) => match prompt {
            Some(prompt) => {
                request.render_confirmation(MenuSection::Users, ConfirmationPrompt { errors, ..prompt }).await
            }
            None => {
                request
                    .redirect_with_outcome(
                        &user_url,
                        FlashMessage::failure(errors.iter().map(|item| item.text.clone()).collect::<String>()),
                    )
                    .await
            }
        },
    }
}

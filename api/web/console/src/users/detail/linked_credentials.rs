//! Links and unlinks a user's certificates, SSH keys and accounts at identity providers.

use woad_http::Form;
use woad_identity::UserId;
use woad_identity::text::trim;
use woad_identity::transaction_step::{HandlerError, TransactionStep as _};
use woad_identity::users::user::{
    self, CertificateIdentity, LinkIdentityError, LinkedIdentity, NewCertificate, NewSshKey, Provenance, SshPublicKey,
};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;

use super::action::UserAction;
use super::confirm::{CERTIFICATE, ISSUER, KEY, KIND, SUBJECT};
use super::outcome::UserActionOutcome;
use super::run_in_transaction;

/// Parses a certificate from the form: either its PEM text, or its subject and issuer.
fn parse_certificate(form: &Form) -> Result<CertificateIdentity, LinkIdentityError> {
    let field_value = |field| trim(form.get(field).unwrap_or_default());
    let read = match field_value(CERTIFICATE) {
        "" => CertificateIdentity::from_names(field_value(SUBJECT), field_value(ISSUER)),
        pem => CertificateIdentity::from_pem(pem),
    };
    read.map_err(LinkIdentityError::from)
}

/// Links or unlinks a certificate, an SSH key or an account at another provider.
pub(super) async fn link_or_unlink(
    request: &AuthenticatedRequest,
    id: UserId,
    action: UserAction,
) -> Result<UserActionOutcome, PageError> {
    let form = request.form();
    let realm = request.realm();
    let caller = &request.caller;
    let field_value = |field| trim(form.get(field).unwrap_or_default()).to_owned();
    let linked_identity = LinkedIdentity {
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
                    user::add_certificate(tx, realm, id, &new, Provenance::Administrator, caller).into_result()?;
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
                    Provenance::Administrator,
                    caller,
                )
                .into_result()?;
            }
            UserAction::RemoveKey => drop(user::remove_ssh_key(tx, realm, id, &fingerprint, caller).into_result()?),
            UserAction::LinkAccount => {
                drop(
                    user::link_identity(tx, realm, id, &linked_identity, Provenance::Administrator, caller)
                        .into_result()?,
                );
            }
            _ => drop(user::unlink_identity(tx, realm, id, &linked_identity, caller).into_result()?),
        }
        Ok(())
    });
    let (field, key) = match action {
        UserAction::AddCertificate => (Some(CERTIFICATE), "user-done-added"),
        UserAction::AddKey => (Some(KEY), "user-done-added"),
        UserAction::LinkAccount => (Some(SUBJECT), "user-done-added"),
        _ => (None, "user-done-unlinked"),
    };
    let result = result.await?;
    let is_saml_link = action == UserAction::LinkAccount && linked_identity.kind == LinkedIdentity::SAML;
    if is_saml_link && result.as_ref().is_err_and(|error| error.code == "identity-taken") {
        let message = request.lang().text("user-not-taken-saml");
        return Ok(UserActionOutcome::InvalidInput(FormErrors::single(SUBJECT, message)));
    }
    Ok(UserActionOutcome::from_result(request.lang(), field, key, result))
}

//! Applies and validates the fields that determine how a client authenticates.

use raft_store_core::{AbortError, ClusterLevel};

use super::certificate;
use super::field_enums::{AssertionAlg, AuthMethod, CertificateName};
use super::key_set::KeySet;
use super::patch::{ClientPatch, InvalidClientError};
use super::record::Client;
use crate::realms::realm::Realm;

/// The cluster level from which clients can use certificate-based methods. Nodes of the previous release cannot read
/// such clients.
const CERTIFICATES_SINCE: ClusterLevel = ClusterLevel(2);

const METHOD_FIELD: &str = "token_endpoint_auth_method";
const ALG_FIELD: &str = "token_endpoint_auth_signing_alg";

impl ClientPatch {
    fn certificate_names(&self) -> [(CertificateName, Option<&String>); 5] {
        [
            (CertificateName::Subject, self.tls_client_auth_subject_dn.as_ref()),
            (CertificateName::Dns, self.tls_client_auth_san_dns.as_ref()),
            (CertificateName::Uri, self.tls_client_auth_san_uri.as_ref()),
            (CertificateName::Ip, self.tls_client_auth_san_ip.as_ref()),
            (CertificateName::Email, self.tls_client_auth_san_email.as_ref()),
        ]
    }

    /// A client's keys are either inline or fetched: setting one source clears the other.
    pub(super) fn replace_keys(&self, row: &mut Client) {
        let is_provided = |field: &Option<String>| field.as_ref().is_some_and(|value| !value.is_empty());
        match (is_provided(&self.jwk), is_provided(&self.jwks_uri)) {
            (true, false) => row.jwks_uri.clear(),
            (false, true) => row.jwk.clear(),
            _ => {}
        }
    }

    /// Sets the authentication fields, and checks that the client has the credentials for its method. The check runs
    /// only if the patch touches those fields, so that a record from before the check existed can still be updated
    /// otherwise.
    pub(super) fn set_authentication(
        &self,
        row: &mut Client,
        realm: &Realm,
        level: ClusterLevel,
    ) -> Result<Result<(), InvalidClientError>, AbortError> {
        if let Err(invalid) = self.set_certificate_name(row)? {
            return Ok(Err(invalid));
        }
        let method = row.auth_method()?;
        if let Some(name) = self.token_endpoint_auth_signing_alg.as_ref().filter(|name| !name.is_empty()) {
            match AssertionAlg::from_name(name) {
                Some(alg) if alg.method() == method => row.token_endpoint_auth_signing_alg = alg.stored(),
                Some(_) => return Ok(invalid(ALG_FIELD, "must match the client's authentication method")),
                None => {
                    return Ok(invalid(
                        ALG_FIELD,
                        "must be HS256, RS256, PS256 or ES256, their 384 and 512 variants, or EdDSA",
                    ));
                }
            }
        } else if self.token_endpoint_auth_signing_alg.is_some()
            || row.assertion_alg()?.is_some_and(|alg| alg.method() != method)
        {
            row.token_endpoint_auth_signing_alg = 0;
        }
        let names = self.certificate_names();
        let is_changed = names.iter().any(|(_, name)| name.is_some())
            || [&self.token_endpoint_auth_method, &self.jwk, &self.jwks_uri].into_iter().any(Option::is_some);
        Ok(if is_changed { check_credentials(row, method, realm, level) } else { Ok(()) })
    }

    fn set_certificate_name(&self, row: &mut Client) -> Result<Result<(), InvalidClientError>, AbortError> {
        let names = self.certificate_names();
        let provided = names.iter().filter_map(|(kind, name)| name.map(|name| (*kind, name)));
        let mut set = provided.clone().filter(|(_, name)| !name.is_empty());
        match (set.next(), set.next()) {
            (Some(_), Some((second, _))) => {
                return Ok(invalid(
                    second.name(),
                    "must be omitted: a client is identified by only one name in its certificate",
                ));
            }
            (Some((kind, name)), None) => match certificate::normalise_name(kind, name) {
                Ok(name) => {
                    row.certificate_name_kind = kind.stored();
                    row.certificate_name = name;
                }
                Err(invalid) => return Ok(Err(invalid)),
            },
            (None, _) => {
                let current = row.certificate_name()?.map(|(kind, _)| kind);
                if provided.map(|(kind, _)| Some(kind)).any(|kind| kind == current) {
                    row.certificate_name_kind = 0;
                    row.certificate_name.clear();
                }
            }
        }
        Ok(Ok(()))
    }
}

const fn invalid<T>(field: &'static str, reason: &'static str) -> Result<T, InvalidClientError> {
    Err(InvalidClientError { field, reason })
}

/// Checks that the client has the credentials that its method needs.
fn check_credentials(
    row: &Client,
    method: AuthMethod,
    realm: &Realm,
    level: ClusterLevel,
) -> Result<(), InvalidClientError> {
    if method.needs_keys() && row.jwks_uri.is_empty() {
        if row.jwk.is_empty() {
            return invalid(METHOD_FIELD, "this method needs keys in jwk or jwks_uri");
        }
        if let Err(error) = KeySet::parse(&row.jwk) {
            return invalid("jwk", error.expected());
        }
    }
    if method == AuthMethod::TlsClientAuth && row.certificate_name_kind == 0 {
        return invalid(
            METHOD_FIELD,
            "this method needs a name from the client's certificate, such as tls_client_auth_subject_dn",
        );
    }
    if method.needs_certificate() {
        if level < CERTIFICATES_SINCE {
            return invalid(METHOD_FIELD, "this method is not available until the cluster's upgrade is finalised");
        }
        if realm.certificate_host.is_empty() {
            return invalid(METHOD_FIELD, InvalidClientError::NO_CERTIFICATE_HOST);
        }
    }
    Ok(())
}

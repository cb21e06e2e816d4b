//! Obtains a user's certificate from an online CA such as `RCauth`, by the `getcert` request of OAuth for `MyProxy`.

use http::StatusCode;
use url::form_urlencoded::Serializer;
use woad_http::PendingCertificateKey;
use woad_identity::users::user::DistinguishedName;
use woad_identity_sources::oidc_upstream::{CallbackParams, UpstreamLoginState};
use woad_identity_sources::source_setting;
use zeroize::Zeroizing;

use super::callback::UpstreamLoginError;
use crate::connector::{HttpsRequest, SourceConnector};
use crate::error::ConnectorError;

/// The lifetime that is requested for a certificate: three days, as in INDIGO IAM.
const CERTIFICATE_SECONDS: &str = "259200";

impl SourceConnector {
    /// Redeems the code of a callback that has been [checked](UpstreamLoginState::validate_callback), and requests a
    /// certificate for the key. Returns it in PEM, unverified, and the subject that it must have.
    ///
    /// # Errors
    /// When the CA fails, or its ID token is invalid or names no subject.
    pub async fn request_certificate(
        &self,
        login_state: &UpstreamLoginState,
        (params, code): (CallbackParams<'_>, &str),
        redirect_uri: &str,
        key: &PendingCertificateKey,
        now_secs: u64,
    ) -> Result<(String, DistinguishedName), UpstreamLoginError> {
        let (source, metadata) = (self.source(), self.metadata().await?);
        params.require_issuer(&metadata)?;
        let (identity, access_token) = self.exchange_code(&metadata, login_state, code, redirect_uri, now_secs).await?;
        let invalid_subject = || ConnectorError::BadResponse("the ID token has no valid cert_subject_dn".to_owned());
        let claim = identity.claims.get("cert_subject_dn").and_then(|claim| claim.as_str());
        let subject = DistinguishedName::parse_lenient(claim.unwrap_or_default()).map_err(|_| invalid_subject())?;
        let csr = key.create_csr(&subject).ok_or_else(invalid_subject)?;
        let csr: String = csr.lines().filter(|line| !line.starts_with("-----")).collect();
        let fields = [
            ("client_id", source.text(source_setting::CLIENT_ID)),
            ("client_secret", source.secret(source_setting::CLIENT_SECRET)),
            ("certlifetime", CERTIFICATE_SECONDS),
            ("certreq", &csr),
        ];
        let form = Zeroizing::new(Serializer::new(String::new()).extend_pairs(fields).finish());
        let url = format!("{}/getcert", source.text(source_setting::ISSUER).trim_end_matches('/'));
        let authorization = Zeroizing::new(format!("Bearer {}", *access_token));
        let response = self
            .send_https(HttpsRequest { url: &url, authorization: &authorization, form: &form, client_identity_pem: "" })
            .await?;
        if response.status != StatusCode::OK {
            return Err(ConnectorError::BadResponse(format!("{url} responded with {}", response.status)).into());
        }
        Ok((String::from_utf8_lossy(&response.body).into_owned(), subject))
    }
}

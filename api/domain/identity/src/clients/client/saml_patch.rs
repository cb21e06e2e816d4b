//! Applies the SAML fields of a patch, and finds the other fields that they override.

use raft_store_core::ClusterLevel;
use woad_saml::SamlSp;

use super::field_enums::{AuthMethod, GrantType};
use super::patch::{ClientPatch, InvalidClientError};
use super::record::Client;
use super::saml::{METADATA_FIELD, SamlSettings};
use super::uris;

const METADATA_URL_FIELD: &str = "saml_metadata_url";
const ENTITY_ID_FIELD: &str = "saml_entity_id";
const ACS_URL_FIELD: &str = "saml_acs_url";

const fn invalid<T>(field: &'static str, reason: &'static str) -> Result<T, InvalidClientError> {
    Err(InvalidClientError { field, reason })
}

fn non_empty(value: Option<&String>) -> Option<&str> {
    value.map(|text| text.trim()).filter(|text| !text.is_empty())
}

pub(super) fn list_acs_urls(sp: &SamlSp) -> Vec<String> {
    let mut urls: Vec<String> = sp.acs_urls.values().chain([&sp.default_acs_url]).cloned().collect();
    urls.sort();
    urls.dedup();
    urls
}

fn is_acs_url(url: &str) -> bool {
    url.starts_with("http") && super::is_redirect_uri(url)
}

impl ClientPatch {
    /// Returns whether the patch says which service provider the client is, or who decides that later.
    #[must_use]
    pub const fn describes_service_provider(&self) -> bool {
        self.saml_metadata.is_some()
            || self.saml_metadata_url.is_some()
            || self.saml_entity_id.is_some()
            || self.saml_acs_url.is_some()
    }

    /// Returns the URL from which the metadata must be fetched before the patch is applied.
    #[must_use]
    pub fn saml_metadata_to_fetch(&self) -> Option<&str> {
        non_empty(self.saml_metadata_url.as_ref())
            .filter(|url| uris::is_fetchable(url) && non_empty(self.saml_metadata.as_ref()).is_none())
    }

    fn parse_metadata(&self, metadata: &str, old: Option<&SamlSettings>) -> Result<SamlSp, InvalidClientError> {
        let sp = SamlSp::parse(metadata).or_else(|reason| invalid(METADATA_FIELD, reason))?;
        let urls = list_acs_urls(&sp);
        let is_unconfirmed = self.is_saml_metadata_fetched && non_empty(self.saml_entity_id.as_ref()).is_none();
        if is_unconfirmed && old.is_some_and(|old| old.service_provider.entity_id != sp.entity_id) {
            // The server could otherwise obtain assertions for another service.
            invalid(
                METADATA_URL_FIELD,
                "its metadata has another entityID: to accept that, supply the metadata itself, or the new saml_entity_id",
            )
        } else if !urls.iter().all(|url| is_acs_url(url)) {
            invalid(METADATA_FIELD, "every AssertionConsumerService must have an https URL")
        } else if non_empty(self.saml_entity_id.as_ref()).is_some_and(|id| id != sp.entity_id) {
            invalid(ENTITY_ID_FIELD, "must be omitted, or be the entityID in the metadata")
        } else if non_empty(self.saml_acs_url.as_ref()).is_some_and(|url| !urls.iter().any(|listed| listed == url)) {
            invalid(ACS_URL_FIELD, "must be omitted, or be listed in the metadata")
        } else {
            Ok(sp)
        }
    }

    /// Returns the service provider that the patch describes, if any, and whether it is described without metadata.
    fn build_service_provider(&self, old: Option<&SamlSettings>) -> Result<Option<(SamlSp, bool)>, InvalidClientError> {
        let is_manual = non_empty(self.saml_entity_id.as_ref()).or(non_empty(self.saml_acs_url.as_ref())).is_some();
        match &self.saml_metadata {
            Some(metadata) if !is_manual || !metadata.trim().is_empty() => {
                return self.parse_metadata(metadata, old).map(|sp| Some((sp, false)));
            }
            _ if self.saml_entity_id.is_none() && self.saml_acs_url.is_none() => return Ok(None),
            _ => {}
        }
        let old_sp = old.map(|old| &old.service_provider);
        let entity_id = self.saml_entity_id.as_ref().or(old_sp.map(|sp| &sp.entity_id)).map_or("", |id| id.trim());
        let acs_url = self.saml_acs_url.as_ref().or(old_sp.map(|sp| &sp.default_acs_url)).map_or("", |url| url.trim());
        if old_sp.is_some_and(|sp| sp.entity_id == entity_id && sp.default_acs_url == acs_url) {
            return Ok(None);
        }
        // The client would lose its certificates, and with them the check of its signatures.
        if old.is_some_and(|old| !old.is_manual) {
            let field = if self.saml_acs_url.is_some() { ACS_URL_FIELD } else { ENTITY_ID_FIELD };
            return invalid(field, "cannot be changed for a client that has metadata: supply new metadata instead");
        }
        match SamlSp::from_endpoint(entity_id, acs_url) {
            None => invalid(ENTITY_ID_FIELD, "is required without metadata, and must have at most 1024 characters"),
            Some(_) if !is_acs_url(acs_url) => {
                invalid(ACS_URL_FIELD, "is required without metadata, and must be an https URL")
            }
            Some(sp) => Ok(Some((sp, true))),
        }
    }

    fn set_service_provider(&self, row: &mut Client, level: ClusterLevel) -> Result<(), InvalidClientError> {
        let metadata_url = non_empty(self.saml_metadata_url.as_ref());
        if metadata_url.is_some_and(|url| !uris::is_fetchable(url)) {
            return invalid(METADATA_URL_FIELD, "must be an https URL of at most 2048 bytes");
        }
        let Some((sp, is_manual)) = self.build_service_provider(row.saml.as_deref())? else { return Ok(()) };
        // Older nodes would drop the fields that they do not know when they change the client.
        let since =
            if is_manual || metadata_url.is_some() { ClusterLevel::RELEASE_0_4 } else { ClusterLevel::RELEASE_0_3 };
        if level < since || row.dynamically_registered {
            let reason =
                "cannot be set for a dynamically registered client, or until the cluster's upgrade is finalised";
            return invalid(if is_manual { ENTITY_ID_FIELD } else { METADATA_FIELD }, reason);
        }
        let is_customised =
            row.saml.as_ref().is_some_and(|old| old.service_provider.soap_logout_url != row.backchannel_logout_uri);
        if self.backchannel_logout_uri.is_none() && (self.resets_saml_logout_uri || !is_customised) {
            row.backchannel_logout_uri.clone_from(&sp.soap_logout_url);
        }
        row.redirect_uris = list_acs_urls(&sp);
        let saml = row.saml.get_or_insert_default();
        saml.service_provider = sp;
        saml.is_manual = is_manual;
        Ok(())
    }

    /// Sets the SAML fields, and the fields that derive from them.
    pub(super) fn set_saml(&self, row: &mut Client, level: ClusterLevel) -> Result<(), InvalidClientError> {
        self.set_service_provider(row, level)?;
        let Some(saml) = &mut row.saml else {
            let has_saml_fields = self.saml_name_id.is_some()
                || self.saml_metadata_url.is_some()
                || self.saml_attributes.is_some()
                || self.saml_encrypt.is_some()
                || self.saml_minimum_context.is_some();
            return if has_saml_fields {
                invalid(METADATA_FIELD, "is required by the other SAML settings")
            } else {
                Ok(())
            };
        };
        if let Some(url) = &self.saml_metadata_url {
            url.trim().clone_into(&mut saml.metadata_url);
        }
        if saml.is_manual && !saml.metadata_url.is_empty() {
            return invalid(METADATA_FIELD, "is required by saml_metadata_url");
        }
        if saml.is_manual {
            row.redirect_uris = list_acs_urls(&saml.service_provider);
        }
        saml.name_id = self.saml_name_id.as_ref().unwrap_or(&saml.name_id).trim().to_ascii_lowercase();
        if let Some(lines) = &self.saml_attributes {
            saml.attributes = lines.iter().filter(|line| !line.is_empty()).cloned().collect();
        }
        saml.encrypt = self.saml_encrypt.unwrap_or(saml.encrypt);
        saml.minimum_context = self.saml_minimum_context.unwrap_or(saml.minimum_context);
        // The client's requests are handled like those of a client with a secret. It has none, so it cannot get a
        // token.
        row.grant_types = vec![GrantType::AuthorizationCode.stored()];
        row.token_endpoint_auth_method = AuthMethod::ClientSecretBasic.stored();
        row.code_challenge_method = 0;
        row.require_pushed_authorization_requests = false;
        row.require_signed_request_object = false;
        row.response_types.clear();
        row.secrets.clear();
        saml.validate()
    }

    /// Returns a warning for each value of this patch or of the `old` record that the SAML settings replace.
    #[must_use]
    pub fn list_saml_overrides(&self, old: Option<&Client>, level: ClusterLevel) -> Vec<String> {
        let blank =
            || Client { token_endpoint_auth_method: AuthMethod::ClientSecretBasic.stored(), ..Client::default() };
        let mut intended = old.cloned().unwrap_or_else(blank);
        self.copy_plain_fields(&mut intended);
        let is_valid = self.set_enum_fields(&mut intended).is_ok();
        let mut result = intended.clone();
        if !is_valid || self.set_saml(&mut result, level).is_err() {
            return Vec::new();
        }
        let Some(saml) = &result.saml else { return Vec::new() };
        let old_sp = intended.saml.as_ref().map(|old| &old.service_provider);
        let has_own_uris = old_sp.is_none_or(|sp| list_acs_urls(sp) != intended.redirect_uris);
        let has_own_logout_uri = old_sp.is_none() && !intended.backchannel_logout_uri.is_empty();
        let fields = [
            (
                "redirect_uris",
                has_own_uris && intended.redirect_uris.iter().any(|uri| !result.redirect_uris.contains(uri)),
            ),
            (
                "backchannel_logout_uri",
                has_own_logout_uri && intended.backchannel_logout_uri != result.backchannel_logout_uri,
            ),
            ("grant_types", intended.grant_types.iter().any(|grant| !result.grant_types.contains(grant))),
            ("response_types", !intended.response_types.is_empty()),
            ("token_endpoint_auth_method", intended.token_endpoint_auth_method != result.token_endpoint_auth_method),
            ("code_challenge_method", intended.code_challenge_method != 0),
            ("require_pushed_authorization_requests", intended.require_pushed_authorization_requests),
            ("require_signed_request_object", intended.require_signed_request_object),
            ("client_secret", !intended.secrets.is_empty()),
        ];
        let replaced = fields.into_iter().filter(|(_, is_replaced)| *is_replaced);
        let mut warnings: Vec<String> =
            replaced.map(|(field, _)| format!("{field} is overridden, because the client uses SAML")).collect();
        if non_empty(self.saml_metadata.as_ref()).is_some()
            && self.saml_metadata_url.is_none()
            && !saml.metadata_url.is_empty()
        {
            warnings.push(format!(
                "{METADATA_FIELD} will be replaced within an hour, unless {METADATA_URL_FIELD} is unset"
            ));
        }
        warnings
    }
}

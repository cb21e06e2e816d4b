//! A service provider for which Woad is the identity provider: its metadata and its authentication requests.

use std::collections::BTreeMap;

use crate::binding::Received;
use crate::fault::Fault;
use crate::names::{ASSERTION, METADATA, POST, PROTOCOL, REDIRECT, SOAP};
use crate::role::{self, MAX_CERTIFICATES, MAX_ID, address, certificates};
use crate::xml::{self, Element, Scope};
use crate::{encryption, instant};

/// Maximum size of a service provider's metadata.
const MAX_METADATA: usize = 48 * 1024;
/// Maximum combined size of a request's ID and its context classes, because both are carried in URLs.
const MAX_CARRIED: usize = 512;
/// How long a request is valid, in seconds.
const MAX_AGE: u64 = 3600;

/// A SAML service provider, as described by its metadata. Endpoints that it does not have are empty.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Application {
    /// The entity ID.
    #[prost(string, tag = "1")]
    pub entity_id: String,
    /// The assertion consumer service URLs, by index.
    #[prost(btree_map = "string, string", tag = "2")]
    pub consumers: BTreeMap<String, String>,
    /// The assertion consumer service URL for requests that do not specify one.
    #[prost(string, tag = "3")]
    pub default_consumer: String,
    /// The signing certificates, in DER.
    #[prost(bytes = "vec", repeated, tag = "4")]
    pub certificates: Vec<Vec<u8>>,
    /// The certificate for encrypting assertions, or empty if there is none.
    #[prost(bytes = "vec", tag = "5")]
    pub encryption_certificate: Vec<u8>,
    /// Whether the service provider signs all its requests.
    #[prost(bool, tag = "6")]
    pub signs_requests: bool,
    /// The endpoint for logout requests with the HTTP-Redirect binding.
    #[prost(string, tag = "7")]
    pub logout_url: String,
    /// The endpoint for logout responses, if it is different.
    #[prost(string, tag = "8")]
    pub logout_response_url: String,
    /// The endpoint for logout requests with the SOAP binding.
    #[prost(string, tag = "9")]
    pub soap_logout_url: String,
}

/// A verified authentication request from a service provider. Values that it does not specify are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Requested {
    /// The request ID, or empty if the service provider sent no request.
    pub id: String,
    /// The URL to send the response to. It has not yet been checked that the URL belongs to the service provider.
    pub consumer: String,
    /// Whether the user must authenticate again despite an existing session.
    pub force: bool,
    /// Whether the identity provider must not show any page.
    pub passive: bool,
    /// The requested `NameID` format.
    pub name_format: String,
    /// The requested authentication context classes.
    pub contexts: Vec<String>,
    /// Whether one of these classes must match exactly, rather than by comparable strength.
    pub exact: bool,
}

fn is_true(element: &Element, attribute: &str) -> bool {
    ["true", "1"].contains(&element.value(attribute))
}

impl Application {
    /// Parses metadata supplied by an administrator. It is trusted, so no signature is required.
    ///
    /// # Errors
    /// When the metadata is invalid. The error describes what it must be.
    pub fn parse(metadata: &str) -> Result<Self, &'static str> {
        if metadata.len() > MAX_METADATA {
            return Err("at most 48 KiB");
        }
        let text = metadata.trim_start_matches(['\u{feff}', ' ', '\t', '\r', '\n']);
        let root = xml::parse(text.as_bytes(), Scope::default()).map_err(|_| "well-formed XML without a DOCTYPE")?;
        let entities = root.descendants().filter(|one| one.is(METADATA, "EntityDescriptor"));
        let found: Vec<_> =
            entities.filter_map(|entity| Some((entity, role::find(entity, "SPSSODescriptor")?))).collect();
        let [(entity, role)] = found[..] else { return Err("the metadata of exactly one SAML 2 service provider") };
        let consumers = || role.all(METADATA, "AssertionConsumerService").filter(|one| one.value("Binding") == POST);
        let default = consumers().find(|one| is_true(one, "isDefault")).or_else(|| consumers().next());
        let location = |service: &Element| service.value("Location").trim().to_owned();
        let logout = |binding| role.all(METADATA, "SingleLogoutService").find(|one| one.value("Binding") == binding);
        let application = Self {
            entity_id: entity.value("entityID").trim().to_owned(),
            consumers: consumers().map(|one| (one.value("index").to_owned(), location(one))).collect(),
            default_consumer: default.map(location).ok_or("with an AssertionConsumerService for HTTP-POST")?,
            certificates: certificates(role, "signing"),
            encryption_certificate: (certificates(role, "encryption").into_iter())
                .find(|der| encryption::recipient(der).is_some())
                .unwrap_or_default(),
            signs_requests: is_true(role, "AuthnRequestsSigned"),
            logout_url: address(logout(REDIRECT), "Location"),
            logout_response_url: address(logout(REDIRECT), "ResponseLocation"),
            soap_logout_url: address(logout(SOAP), "Location"),
        };
        if !(1..=MAX_ID).contains(&application.entity_id.len()) || application.entity_id.contains(char::is_control) {
            Err("with an entityID of at most 1024 bytes")
        } else if !(usize::from(application.signs_requests)..=MAX_CERTIFICATES)
            .contains(&application.certificates.len())
        {
            Err("with at most 8 signing certificates, and at least one if requests are signed")
        } else {
            Ok(application)
        }
    }

    /// Verifies an authentication request from this service provider that arrived at `destination`.
    ///
    /// # Errors
    /// See [`Fault`].
    pub fn request(&self, received: &Received, destination: &str, now: u64) -> Result<Requested, Fault> {
        let request = &received.root;
        if !request.is(PROTOCOL, "AuthnRequest") {
            return Err(Fault::NotOne("AuthnRequest"));
        }
        // Without a key in the metadata, a signature proves nothing.
        let is_signed = !self.certificates.is_empty() && received.is_signed(&self.certificates)?;
        if self.signs_requests && !is_signed {
            return Err(Fault::Unsigned);
        }
        Fault::unless_equal("Issuer", &request.one(ASSERTION, "Issuer")?.text(), &self.entity_id)?;
        Fault::unless_equal("Destination", request.attribute("Destination").unwrap_or(destination), destination)?;
        Fault::unless_equal("ProtocolBinding", request.attribute("ProtocolBinding").unwrap_or(POST), POST)?;
        let issued = instant::needed(request, "IssueInstant")?;
        instant::check(issued, issued + MAX_AGE, now)?;
        let consumer = match request.attribute("AssertionConsumerServiceIndex") {
            Some(index) => {
                self.consumers.get(index).ok_or_else(|| Fault::unsupported("this AssertionConsumerServiceIndex"))?
            }
            None => request.attribute("AssertionConsumerServiceURL").unwrap_or(&self.default_consumer),
        };
        let wanted = request.optional(PROTOCOL, "RequestedAuthnContext")?;
        let requested = Requested {
            id: request.attribute("ID").filter(|id| !id.is_empty()).ok_or(Fault::NotOne("ID"))?.to_owned(),
            consumer: consumer.to_owned(),
            force: is_true(request, "ForceAuthn"),
            passive: is_true(request, "IsPassive"),
            name_format: request
                .optional(PROTOCOL, "NameIDPolicy")?
                .map_or("", |policy| policy.value("Format"))
                .to_owned(),
            contexts: wanted
                .into_iter()
                .flat_map(|all| all.all(ASSERTION, "AuthnContextClassRef"))
                .map(Element::text)
                .collect(),
            exact: wanted.is_some_and(|wanted| ["", "exact"].contains(&wanted.value("Comparison"))),
        };
        let carried =
            requested.contexts.iter().chain([&requested.id, &requested.name_format]).map(|text| text.len() + 3);
        if carried.sum::<usize>() > MAX_CARRIED {
            return Err(Fault::TooLarge("512 bytes for the ID, name format and context classes together"));
        }
        Ok(requested)
    }
}

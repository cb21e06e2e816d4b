//! Tests users who come from directories and other identity providers: slapd, Samba as Active Directory, a second Woad,
//! SimpleSAMLphp and LemonLDAP. Mocks on loopback cover the behaviour of products that cannot run here.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod directory;
mod endpoint;
mod federation;
mod institute;
mod institute_products;
mod mock_directory;
mod mock_entity;
mod mock_institute;
mod mock_provider;
mod openid_federation;
mod organisation;
mod provider;
mod provider_products;
mod samba;
mod saml_products;
mod scim;
mod sync;
mod world;

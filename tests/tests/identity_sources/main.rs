//! Tests users who come from directories and other identity providers: slapd, 389 Directory Server, Samba as Active
//! Directory, a second Woad, npm's `oidc-provider`, SimpleSAMLphp and LemonLDAP.
//! Mocks on loopback cover products that cannot run here.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod active_directory;
mod attribute_endpoint;
mod client_documents;
mod console_setup;
mod directory_server;
mod fixture;
mod joining;
mod ldap;
mod ldap_failover;
mod ldap_groups;
mod ldap_locks;
mod mock_entity;
mod mock_ldap;
mod mock_oidc_provider;
mod mock_saml_idp;
mod npm_provider;
mod oidc_provider;
mod oidc_provider_products;
mod online_ca;
mod openid_federation;
mod openid_federation_examples;
mod openid_federation_fixture;
mod openid_federation_library;
mod openid_federation_members;
mod samba;
mod saml_application_libraries;
mod saml_applications;
mod saml_discovery;
mod saml_encryption;
mod saml_federation;
mod saml_federation_fixture;
mod saml_feeds;
mod saml_identifier_case;
mod saml_idp;
mod saml_idp_products;
mod saml_idp_servers;
mod saml_institutions;
mod saml_key_rollover;
mod saml_own_metadata;
mod saml_proxy_fixture;
mod saml_scopes;
mod saml_upstream_facts;
mod scim;
mod scim_groups;
mod sync;
mod upstream_facts;

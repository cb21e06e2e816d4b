//! Tests users signing in to third-party applications through the login page. Three nodes share one host name, so each
//! request may reach a different node.

mod apache;
mod certificate;
mod chromium;
mod console;
mod dev;
mod everyday_tasks;
mod fixture;
mod gallery;
mod jupyterhub;
mod libraries;
mod links;
mod mfa;
mod mfa_existing_users;
mod oidc_agent;
mod pasted_settings;
mod saml_modules;
mod saml_requests;
mod sample_objects;
mod sample_organisation;
mod user_lifecycle;
mod xrootd;

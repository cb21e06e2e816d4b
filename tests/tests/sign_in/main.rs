//! People sign in at foreign applications, through the login page, with three nodes behind one name: each request may
//! meet another node.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod apache;
mod certificate;
mod chromium;
mod console;
mod dev;
mod factors;
mod factors_with_history;
mod gallery;
mod joining;
mod jupyterhub;
mod libraries;
mod links;
mod oidc_agent;
mod organisation;
mod saml_modules;
mod saml_requests;
mod world;
mod xrootd;

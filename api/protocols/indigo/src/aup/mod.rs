//! `/iam/aup…`: the acceptable use policy (AUP) and its signatures.

mod object;
mod rules;
mod signature;

#[cfg(test)]
mod tests;

use woad_http::IamError;
use woad_identity::rules::{RulesError, SignError};
use woad_identity::{DomainError, UserId};

use crate::operation::{Operation, Operations};

const RULES: &str = "/iam/aup";
const OWN: &str = "/iam/aup/signature";
const SIGNATURE: &str = "/iam/aup/signature/{id}";

pub(crate) fn operations(all: Operations) -> Operations {
    all.public(&Operation::get(RULES, "Get the AUP"), rules::show)
        .with(&Operation::post(RULES, "Create the AUP, if the realm has none"), rules::create)
        .with(&Operation::patch(RULES, "Update the AUP, keeping existing signatures"), rules::update)
        .with(&Operation::delete(RULES, "Delete the AUP"), rules::remove)
        .with(&Operation::post("/iam/aup/touch", "Require all users to sign the AUP again immediately"), rules::touch)
        .with(&Operation::post(OWN, "Sign the AUP"), signature::sign)
        .with(&Operation::get(OWN, "Get your own AUP signature"), signature::own)
        .with(&Operation::get(SIGNATURE, "Get a user's AUP signature"), signature::show)
        .with(&Operation::patch(SIGNATURE, "Record an AUP signature on a user's behalf"), signature::sign_for)
        .with(&Operation::delete(SIGNATURE, "Ask a user to sign the AUP again"), signature::ask)
}

/// Returns the 404 error for a realm without an AUP.
fn not_defined() -> IamError {
    IamError::not_found("AUP is not defined for this organization")
}

fn of_rules(error: RulesError) -> IamError {
    match error {
        RulesError::None => not_defined(),
        RulesError::Fault(fault) => IamError::bad(format!("Invalid AUP: {fault}")),
        RulesError::TooEarly => DomainError::from(error).into(),
    }
}

/// Returns the 404 error for an unknown user ID. INDIGO IAM words it differently here than elsewhere.
fn no_account(id: &str) -> IamError {
    IamError::not_found(format!("Account not found for id: {id}"))
}

fn of_signature(error: SignError, id: UserId) -> IamError {
    match error {
        SignError::NoRules => not_defined(),
        SignError::NoSuchUser => no_account(&id.to_string()),
        other => DomainError::from(other).into(),
    }
}

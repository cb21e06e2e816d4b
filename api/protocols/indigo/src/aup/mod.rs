//! `/iam/aup…`: the rules of use, and who signed them.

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
    all.public(&Operation::get(RULES, "The rules of use"), rules::show)
        .with(&Operation::post(RULES, "Gives the realm rules of use, if it has none"), rules::create)
        .with(&Operation::patch(RULES, "Changes the rules of use; signatures stay"), rules::update)
        .with(&Operation::delete(RULES, "Takes the rules of use away"), rules::remove)
        .with(&Operation::post("/iam/aup/touch", "Has everybody sign again, at once"), rules::touch)
        .with(&Operation::post(OWN, "Signs the rules of use"), signature::sign)
        .with(&Operation::get(OWN, "One's own signature"), signature::own)
        .with(&Operation::get(SIGNATURE, "Somebody's signature"), signature::show)
        .with(&Operation::patch(SIGNATURE, "Notes that somebody signed"), signature::sign_for)
        .with(&Operation::delete(SIGNATURE, "Asks somebody to sign again"), signature::ask)
}

/// 404: the realm has no rules.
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

/// 404: nobody has this id. INDIGO IAM's words here are others than elsewhere.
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

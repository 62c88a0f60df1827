//! Infers type variables by unification. Counterpart: cel-go's `checker/types.go`.
//!
//! A variable that meets both `int` and `dyn` becomes `dyn`: the more general type wins.

use super::types::CelType;

/// Maximum number of parts of a type that one operation visits; further parts count as `dyn`. Each `.map(x, {x: x})`
/// doubles a type, so a short expression could take forever without this limit.
const STEPS_MAX: usize = 500;

#[derive(Default)]
pub(super) struct Inference {
    bindings: Vec<Option<CelType>>,
    /// The bindings that the current attempt has replaced.
    undo: Vec<(usize, Option<CelType>)>,
    steps_left: usize,
}

impl Inference {
    /// Creates variables and returns the number of the first.
    pub fn add_variables(&mut self, count: usize) -> usize {
        self.bindings.resize(self.bindings.len() + count, None);
        self.bindings.len() - count
    }

    pub fn variable(&mut self) -> CelType {
        CelType::Variable(self.add_variables(1))
    }

    /// Whether the types fit in pairs. Variables keep what they learn only if all do.
    pub fn fit_all(&mut self, left: &[CelType], right: &[CelType]) -> bool {
        self.steps_left = STEPS_MAX;
        let fits = self.unify_all(left, right);
        while let Some((variable, before)) = self.undo.pop() {
            if !fits {
                self.bindings[variable] = before;
            }
        }
        fits
    }

    pub fn fit(&mut self, left: &CelType, right: &CelType) -> bool {
        self.fit_all(std::slice::from_ref(left), std::slice::from_ref(right))
    }

    /// Replaces the variables that are known.
    pub fn resolve(&self, of: &CelType) -> CelType {
        self.substitute(of, false, &mut { STEPS_MAX })
    }

    /// Replaces all variables, the unknown ones by `dyn`.
    pub fn finish(&self, of: &CelType) -> CelType {
        self.substitute(of, true, &mut { STEPS_MAX })
    }

    fn substitute(&self, of: &CelType, is_final: bool, steps_left: &mut usize) -> CelType {
        let Some(left) = steps_left.checked_sub(1) else { return CelType::Dyn };
        *steps_left = left;
        match of {
            CelType::Variable(variable) => match &self.bindings[*variable] {
                Some(bound) => self.substitute(bound, is_final, steps_left),
                None if is_final => CelType::Dyn,
                None => of.clone(),
            },
            _ => of.with_parameters(&mut |parameter| self.substitute(parameter, is_final, steps_left)),
        }
    }

    fn unify_all(&mut self, left: &[CelType], right: &[CelType]) -> bool {
        left.len() == right.len() && left.iter().zip(right).all(|(left, right)| self.unify(left, right))
    }

    fn unify(&mut self, left: &CelType, right: &CelType) -> bool {
        let Some(steps_left) = self.steps_left.checked_sub(1) else { return true };
        self.steps_left = steps_left;
        match (left, right) {
            (other, CelType::Variable(variable)) | (CelType::Variable(variable), other) => {
                left == right || self.bind(*variable, other)
            }
            (CelType::Dyn | CelType::Error, _) | (_, CelType::Dyn | CelType::Error) => true,
            (CelType::Simple("null"), other) | (other, CelType::Simple("null")) => other.is_nullable(),
            _ if left.name() != right.name() => false,
            _ => left.name() == "type" || self.unify_all(left.parameters(), right.parameters()),
        }
    }

    fn bind(&mut self, variable: usize, to: &CelType) -> bool {
        let bound = self.bindings[variable].clone();
        let next = match &bound {
            Some(bound) if !self.unify(to, bound) => return false,
            Some(bound) => most_general(to, bound),
            None => to,
        };
        if self.mentions(next, variable, &mut { STEPS_MAX }) {
            // Nothing is learned from the variable itself, and no type contains itself.
            return bound.is_some() || self.resolve(next) == CelType::Variable(variable);
        }
        let before = self.bindings[variable].replace(next.clone());
        self.undo.push((variable, before));
        true
    }

    fn mentions(&self, of: &CelType, variable: usize, steps_left: &mut usize) -> bool {
        let Some(left) = steps_left.checked_sub(1) else { return false };
        *steps_left = left;
        let inside = match of {
            CelType::Variable(other) if *other == variable => return true,
            CelType::Variable(other) => self.bindings[*other].as_slice(),
            _ => of.parameters(),
        };
        inside.iter().any(|inner| self.mentions(inner, variable, steps_left))
    }
}

/// Of two types that fit, returns the one that says less.
pub(super) fn most_general<'a>(left: &'a CelType, right: &'a CelType) -> &'a CelType {
    if includes(left, right) { left } else { right }
}

fn includes(general: &CelType, special: &CelType) -> bool {
    let mut pairs = general.parameters().iter().zip(special.parameters());
    matches!(general, CelType::Dyn | CelType::Variable(_))
        || general.name() == special.name()
            && (general.name() == "type" || pairs.all(|(general, special)| includes(general, special)))
}

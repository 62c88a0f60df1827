//! A value that a future passes on to all its work: to the functions that it calls, and to the tasks that it spawns, in
//! whichever component they run. So a server can tell something to the process whose request it is answering.

use std::any::Any;
use std::cell::RefCell;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

pub(crate) type Value = Arc<dyn Any + Send + Sync>;

thread_local! {
    static CURRENT: RefCell<Option<Value>> = const { RefCell::new(None) };
}

/// Returns the value of the innermost [`with_inherited`], if it has this type.
pub fn inherited<T: Any + Send + Sync>() -> Option<Arc<T>> {
    current()?.downcast().ok()
}

/// Runs a future whose work inherits a value.
pub fn with_inherited<T: Any + Send + Sync, F: Future>(
    value: Arc<T>,
    future: F,
) -> impl Future<Output = F::Output> {
    Inheriting { value: Some(value), future }
}

pub(crate) fn current() -> Option<Value> {
    CURRENT.with_borrow(Clone::clone)
}

/// Exchanges the thread's value with this one.
pub(crate) fn swap(value: &mut Option<Value>) {
    // This fails if a task is dropped while its thread exits.
    let _ = CURRENT.try_with(|current| std::mem::swap(&mut *current.borrow_mut(), value));
}

pin_project_lite::pin_project! {
    struct Inheriting<F> {
        value: Option<Value>,
        #[pin]
        future: F,
    }
}

impl<F: Future> Future for Inheriting<F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        let this = self.project();
        swap(this.value);
        let polled = this.future.poll(context);
        swap(this.value);
        polled
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Pace, run};

    #[test]
    fn a_task_in_another_component_inherits_the_innermost_value() {
        run(Pace::Virtual, 1, |world| async move {
            let server = world.component("server");
            let ask = async { server.spawn(async { inherited::<u8>() }).await.unwrap() };
            let answer = with_inherited(Arc::new(1_u8), with_inherited(Arc::new(2_u8), ask)).await;
            assert_eq!(answer.as_deref(), Some(&2));
            assert_eq!(inherited::<u8>(), None);
        });
    }
}

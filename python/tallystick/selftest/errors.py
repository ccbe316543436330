"""The ways in which a self-test or one of its steps ends early, and the exit codes of app/exit_code.hpp."""

FAILED, USAGE, REFUSED, DIFFERS, BUSY, INTERRUPTED = 1, 2, 4, 6, 7, 8


class Stopped(Exception):
    """Ends the whole test, without a verdict on the current assumption."""

    def __init__(self, exit_code: int, message: str) -> None:
        super().__init__(message)
        self.exit_code = exit_code


class Broken(Exception):
    """The broker contradicted the current assumption."""


class NotTested(Exception):
    """The current assumption cannot be tested here or now."""


class NotNeeded(NotTested):
    """The node does not rely on the current assumption at this broker, so it has no consequence."""


class AdapterError(Exception):
    """An error response of the adapter."""

    def __init__(self, code: str, message: str, reason: str = "", retry_after: float = 0) -> None:
        super().__init__(f"{message} ({code})")
        self.code, self.reason, self.retry_after = code, reason, retry_after

    @property
    def is_refusal(self) -> bool:
        """Whether the request certainly had no effect."""
        return self.code in ("rejected", "rate_limited", "unavailable", "unsupported")


def require(condition: object, otherwise: str) -> None:
    if not condition:
        raise Broken(otherwise)


def describe(error: Exception) -> str:
    if isinstance(error, (Stopped, Broken, NotTested, AdapterError, OSError)):
        return str(error)
    return f"cannot interpret a response of the adapter ({error!r}). Test the adapter with `tally broker conformance`"

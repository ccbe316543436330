"""The real adapters that a rehearsal can run, each with the HTTP facade of its broker."""

from adapter_support import isolate_with
from rehearsal_facades import AlpacaFacade, BinanceFacade
from rehearsal_ibkr import IbkrFacade

FACADES = {facade.adapter: facade for facade in (AlpacaFacade, BinanceFacade, IbkrFacade)}


def isolate() -> None:
    isolate_with(*FACADES)

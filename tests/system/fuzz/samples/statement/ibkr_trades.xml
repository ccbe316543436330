<?xml version="1.0"?>
<FlexQueryResponse><FlexStatements><FlexStatement accountId="U1" fromDate="20230101" toDate="20230630">
<Trades><!-- a > b -->
<Trade currency="USD" symbol="A&amp;B" multiplier="100" tradeID="1" dateTime="20230117;103000" quantity="2" tradePrice="1.5" ibCommission="-1"/>
<Trade symbol="C" tradeDate="20230120" quantity="-2" tradePrice="5" cost="-8" fifoPnlRealized="2" openCloseIndicator="C"/>
</Trades>
<OpenPositions><OpenPosition symbol="A&amp;B" position="2" multiplier="100" markPrice="2" costBasisMoney="301"/></OpenPositions>
</FlexStatement></FlexStatements></FlexQueryResponse>
